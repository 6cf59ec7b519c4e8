package io.tamada.rest.endpoint;

import io.tamada.ha.model.internal.Values;
import io.tamada.rest.HostProgram;
import io.tamada.rest.http.Request;
import io.tamada.rest.http.Response;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// `POST /pooler`: pauses or resumes this member's connection poolers at the leader's request.
record PoolerEndpoint(HostProgram program) {

    private static final long SECONDS_MAX = 3600;

    Response post(Request request) throws InterruptedException {
        return RequestBodies.required(request, this::act);
    }

    private Response act(Map<String, @Nullable Object> body) throws InterruptedException {
        if ("pause".equals(body.get("action"))
                && body.get("leader") instanceof String leader
                && !leader.isBlank()) {
            long seconds =
                    Math.clamp(Values.integer(body.get("seconds")).orElse(0), 0, SECONDS_MAX);
            return program.pausePoolers(leader, Duration.ofSeconds(seconds))
                    ? Response.text(200, "paused")
                    : Response.text(409, "transactions are still running");
        }
        if ("resume".equals(body.get("action"))) {
            program.resumePoolers();
            return Response.text(200, "resumed");
        }
        if ("confirm".equals(body.get("action"))) {
            return program.wantsPoolersPaused()
                    ? Response.text(200, "the pause is wanted")
                    : Response.text(410, "no pause is wanted");
        }
        return Response.text(
                400, "action must be pause, resume or confirm; pause also requires leader");
    }
}
