package io.tamada.rest.endpoint;

import io.tamada.rest.HostProgram;
import io.tamada.rest.http.Request;
import io.tamada.rest.http.Response;

/// `POST /pooler`: pauses or resumes this member's connection poolers at the leader's request.
record PoolerEndpoint(HostProgram program, int bytesMax) {

    Response post(Request request) throws InterruptedException {
        return switch (Bodies.required(request, bytesMax)) {
            case Bodies.Body.Bad(Response answer) -> answer;
            case Bodies.Body.Given(var body) -> {
                if ("pause".equals(body.get("action"))
                        && body.get("leader") instanceof String leader) {
                    yield program.pausePoolers(leader)
                            ? Response.text(200, "paused")
                            : Response.text(409, "transactions are still running");
                }
                if ("resume".equals(body.get("action"))) {
                    program.resumePoolers();
                    yield Response.text(200, "resumed");
                }
                yield Response.text(
                        400, "action must be pause or resume; pause also requires leader");
            }
        };
    }
}
