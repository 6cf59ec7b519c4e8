package io.tamada.rest.endpoint;

import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.PendingRestart;
import io.tamada.ha.model.internal.ConfigSecrets;
import io.tamada.operations.config.TrialAnswer;
import io.tamada.operations.protocol.ErrorCode;
import io.tamada.operations.protocol.HistoryEntry;
import io.tamada.operations.protocol.JsonBinding;
import io.tamada.rest.ConfigService;
import io.tamada.rest.HostProgram;
import io.tamada.rest.http.Request;
import io.tamada.rest.http.Response;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Checks a dynamic configuration on this member, and serves the earlier ones.
record ConfigReviewEndpoint(HostProgram program) {

    private static final String NO_SERVICE =
            "The application that hosts this member does not support this request.";

    static OpenApiOperation checkOperation() {
        return OpenApiOperation.of(
                        "Tries a dynamic configuration with this member's PostgreSQL, without changing anything.")
                .body("The complete configuration.")
                .responses(
                        200,
                        "The lists `problems` and `notes` (the same on all members), `rejected`, `already_rejected` and `warnings`, the changed settings that are `overridden` by its local configuration, the parameters that need a `restart`, and the `restart_order`.")
                .responses(400, "The body is not a JSON object.")
                .responses(501, NO_SERVICE)
                .responses(503, "Another check is running.");
    }

    static OpenApiOperation historyOperation() {
        return OpenApiOperation.of(
                        "Returns the last changes of the dynamic configuration that this member has seen.")
                .responses(
                        200,
                        "A list of `time` and `changes`, newest first. Only a caller who may change the configuration gets the values, with recognized secrets masked.")
                .responses(501, NO_SERVICE);
    }

    static OpenApiOperation previousOperation() {
        return OpenApiOperation.of(
                        "Returns an earlier dynamic configuration, without changing anything.")
                .body(
                        "`config`, the current configuration, and optionally `steps`, the number of changes to go back (default 1). With `masked: true`, a secret that has changed since is returned as `******`, and you must fill it in.")
                .responses(200, "The configuration, with the current value of `pause`.")
                .responses(400, "A field is missing or invalid.")
                .responses(404, "This member does not remember it.")
                .responses(409, "It had a secret that has changed since, and `masked` is not set.");
    }

    Response check(Request request) throws InterruptedException {
        ConfigService service = program.configService().orElse(null);
        return RequestBodies.optional(
                request,
                body ->
                        service == null
                                ? Response.text(501, NO_SERVICE)
                                : Response.json(
                                        200, document(service.check(ConfigDocument.of(body)))));
    }

    private static TrialAnswer document(ConfigService.Check check) {
        return new TrialAnswer(
                check.problems(),
                check.notes(),
                check.rejected(),
                check.alreadyRejected(),
                check.warnings(),
                check.overridden(),
                check.restart().reasons(),
                order(check.restart()));
    }

    static List<String> order(PendingRestart restart) {
        List<String> order = new ArrayList<>();
        if (restart.needsStandbysFirst()) {
            order.add("standbys");
        }
        if (restart.isPending()) {
            order.add("primary");
        }
        if (restart.lowersSharedLimit()) {
            order.add("standbys");
        }
        return order;
    }

    Response history(Request request) throws InterruptedException {
        return history(UnaryOperator.identity());
    }

    /// Returns the history with only the names of the changed settings. Masking cannot find every
    /// secret, and a value may have been replaced precisely because it contained one.
    Response historyWithoutValues(Request request) throws InterruptedException {
        return history(line -> line.split(": ", 2)[0] + ": changed");
    }

    private Response history(UnaryOperator<String> shown) throws InterruptedException {
        ConfigService service = program.configService().orElse(null);
        if (service == null) {
            return Response.text(501, NO_SERVICE);
        }
        List<Map<String, @Nullable Object>> entries = new ArrayList<>();
        for (ConfigService.Change change : service.history()) {
            List<String> lines = change.changes().stream().map(shown).distinct().toList();
            entries.add(JsonBinding.write(new HistoryEntry(lines, change.time().toString())));
        }
        return Response.json(200, entries);
    }

    Response previous(Request request) throws InterruptedException {
        return RequestBodies.required(request, fields -> previous(ConfigDocument.of(fields)));
    }

    private Response previous(ConfigDocument body) {
        Object given = body.at("steps");
        long steps = given == null ? 1 : given instanceof Long number ? number : 0;
        if (!(body.at("config") instanceof Map) || steps < 1) {
            return Response.text(400, "config must be an object, and steps a positive integer");
        }
        int count = Math.clamp(steps, 1, Integer.MAX_VALUE);
        return program.configService()
                .flatMap(service -> service.previous(body.section("config"), count))
                .map(previous -> unlessIncomplete(previous, body))
                .orElse(
                        Response.text(
                                404, "That configuration is not in the history of this member"));
    }

    /// Returns the earlier configuration, or an error if it has masked secrets and the request does
    /// not allow them. A client that does not expect a mask would store it in place of the secret.
    private static Response unlessIncomplete(ConfigDocument previous, ConfigDocument request) {
        List<ConfigSecrets.SecretLocation> missing =
                ConfigSecrets.missing(previous, request.section("config"));
        return missing.isEmpty() || Boolean.TRUE.equals(request.at("masked"))
                ? Response.json(200, previous.root())
                : Response.error(
                        409, ErrorCode.INVALID_STATE, ConfigSecrets.missingSecretsMessage(missing));
    }
}
