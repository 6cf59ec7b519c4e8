package io.tamada.rest.endpoint;

import io.tamada.rest.HostProgram;
import io.tamada.rest.http.Request;
import io.tamada.rest.http.Response;
import java.util.Map;

/// Handles `/upgrade`, which reports the facts about a major upgrade that only this member's host
/// knows.
record UpgradeEndpoint(HostProgram program) {

    Response get(Request request) throws InterruptedException {
        return answer(program.upgradeFacts());
    }

    Response post(Request request) throws InterruptedException {
        return RequestBodies.required(
                request,
                body ->
                        body.get("bin_dir") instanceof String binDir
                                        && binDir.matches("/\\P{Cntrl}*")
                                ? answer(program.checkUpgrade(binDir))
                                : Response.text(400, "bin_dir must be an absolute path"));
    }

    private static Response answer(Map<String, Object> document) {
        return document.isEmpty()
                ? Response.text(501, "this member does not support major upgrades")
                : Response.json(200, document);
    }
}
