package io.tamada.rest.endpoint;

import io.tamada.operations.protocol.JsonBinding;
import io.tamada.rest.auth.Authorization.AccessLevel;
import io.tamada.rest.internal.ProductVersion;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/// Generates the OpenAPI document from the routes. Has no side effects.
final class OpenApi {

    private record Info(String title, String version, String description) {}

    private record Parameter(
            String name,
            String in,
            boolean required,
            String description,
            Map<String, String> schema) {}

    private OpenApi() {}

    static Map<String, Object> of(List<Routes.Described> routes) {
        Map<String, Map<String, Object>> paths = new LinkedHashMap<>();
        for (Routes.Described route : routes) {
            paths.computeIfAbsent(route.path(), _ -> new LinkedHashMap<>())
                    .put(route.method().toLowerCase(Locale.ROOT), operation(route));
        }
        String probes =
                "Every GET endpoint also supports HEAD and OPTIONS, with the same status code and no body.";
        Map<String, Object> doc = new LinkedHashMap<>();
        doc.put("openapi", "3.1.0");
        doc.put("info", JsonBinding.write(new Info("Tamada member", ProductVersion.OWN, probes)));
        doc.put("paths", paths);
        var basic = Map.of("type", "http", "scheme", "basic");
        doc.put("components", Map.of("securitySchemes", Map.of("basic", basic)));
        return doc;
    }

    private static Map<String, Object> operation(Routes.Described route) {
        OpenApiOperation operation = route.operation();
        Map<String, Object> result = new LinkedHashMap<>();
        result.put("summary", operation.summary());
        List<Object> parameters = new ArrayList<>();
        if (route.path().contains("{name}")) {
            parameters.add(parameter("path", "name", "The member name."));
        }
        if (route.path().contains("{id}")) {
            parameters.add(parameter("path", "id", "The operation ID from the 202 response."));
        }
        operation
                .parameters()
                .forEach(p -> parameters.add(parameter("query", p.name(), p.meaning())));
        boolean command = route.guard() != AccessLevel.FAILSAFE && !route.method().equals("GET");
        if (command) {
            parameters.add(
                    parameter(
                            "query",
                            AsyncOperations.ASYNC,
                            "If `true`, returns 202 as soon as the command starts. See /operations/{id}."));
        }
        if (!parameters.isEmpty()) {
            result.put("parameters", parameters);
        }
        String body = operation.body();
        if (body != null) {
            var content = Map.of("application/json", Map.of("schema", Map.of("type", "object")));
            result.put("requestBody", Map.of("description", body, "content", content));
        }
        Map<Integer, String> meanings = new LinkedHashMap<>(operation.responses());
        if (command) {
            meanings.putIfAbsent(202, "The command has started.");
        }
        if (route.guard() != AccessLevel.OPEN) {
            meanings.putIfAbsent(401, "Authentication is required.");
            meanings.putIfAbsent(
                    403, "The source address, client certificate or origin is not allowed.");
            meanings.putIfAbsent(429, "Too many failed authentication attempts.");
            result.put("security", List.of(Map.of("basic", List.of())));
        }
        Map<String, Object> responses = new LinkedHashMap<>();
        meanings.forEach(
                (status, text) -> responses.put(status.toString(), Map.of("description", text)));
        result.put("responses", responses);
        return result;
    }

    /// Only a parameter in the path is required.
    private static Object parameter(String in, String name, String meaning) {
        return JsonBinding.write(
                new Parameter(name, in, in.equals("path"), meaning, Map.of("type", "string")));
    }
}
