package io.tamada.rest.endpoint;

import io.tamada.operations.protocol.ErrorCode;
import io.tamada.rest.HostProgram;
import io.tamada.rest.http.Request;
import io.tamada.rest.http.Response;
import io.tamada.rest.internal.ReloadOutcome;
import java.time.Duration;
import java.util.List;

/// Handles `POST /reload`. Patroni's clients treat any status other than 202 as a failure, so the
/// outcome is reported only to a client that asks for it.
record ReloadEndpoint(HostProgram program) implements Endpoint {
    private static final String WAIT = "wait";
    private static final Duration WAIT_MAX = Duration.ofSeconds(15);
    private static final Response SCHEDULED = Response.text(202, "reload scheduled");

    static OpenApiOperation operation() {
        return OpenApiOperation.of("Reloads the local configuration.")
                .query(
                        WAIT,
                        "If `true`, waits up to 15 s for the result. Otherwise the status is 202 whatever the result is.")
                .responses(
                        200,
                        "The configuration is applied. The body names the changes that need a restart of the agent.")
                .responses(202, "The reload is scheduled, and its result is not known.")
                .responses(
                        400, "The agent has refused the configuration, and keeps the previous one.")
                .responses(
                        503,
                        "The agent has the configuration, but PostgreSQL does not run with all of it, or would not restart.");
    }

    @Override
    public Response handle(Request request) {
        if (!request.hasFlag(WAIT)) {
            program.reload();
            return SCHEDULED;
        }
        return switch (program.reload(WAIT_MAX)) {
            case ReloadOutcome.Applied(List<String> waiting) ->
                    Response.text(
                            200,
                            waiting.isEmpty()
                                    ? "reloaded"
                                    : "reloaded; these changes take effect only after a restart of the agent: "
                                            + String.join(", ", waiting));
            case ReloadOutcome.Refused(String reason) ->
                    Response.error(
                            400,
                            ErrorCode.INVALID_CONFIG,
                            "the previous configuration stays in effect: " + reason);
            case ReloadOutcome.Incomplete(String reason) ->
                    Response.error(503, ErrorCode.FAILED, "reloaded, but " + reason);
            case ReloadOutcome.Unknown() -> SCHEDULED;
        };
    }
}
