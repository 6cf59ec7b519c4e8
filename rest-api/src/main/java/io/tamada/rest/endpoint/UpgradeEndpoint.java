package io.tamada.rest.endpoint;

import io.tamada.operations.protocol.MemberCheck;
import io.tamada.rest.HostProgram;
import io.tamada.rest.http.Request;
import io.tamada.rest.http.Response;
import org.jspecify.annotations.Nullable;

/// Handles `/upgrade`, which reports the facts about a major upgrade that only this member's host
/// knows.
record UpgradeEndpoint(HostProgram program) {

    Response get(Request request) throws InterruptedException {
        return answer(program.upgradeFacts());
    }

    Response post(Request request) throws InterruptedException {
        return RequestBodies.required(request, body -> check(body.get("bin_dir")));
    }

    private Response check(@Nullable Object given) throws InterruptedException {
        if (!(given instanceof String binDir && binDir.matches("/\\P{Cntrl}*"))) {
            return Response.text(400, "bin_dir must be an absolute path");
        }
        MemberCheck check = program.checkUpgrade(binDir);
        return answer(check == null ? null : check.document());
    }

    private static Response answer(@Nullable Object document) {
        return document == null
                ? Response.text(501, "this member does not support major upgrades")
                : Response.json(200, document);
    }
}
