package io.tamada.rest.endpoint;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The documentation of one method and path, used for `/openapi.json` and the reference page.
///
/// @param summary a short description
/// @param parameters the query parameters
/// @param body a description of the request body; null for none
/// @param responses the response descriptions by status code
record OpenApiOperation(
        String summary,
        List<Parameter> parameters,
        @Nullable String body,
        Map<Integer, String> responses) {

    /// @param name the parameter name
    record Parameter(String name, String meaning) {}

    OpenApiOperation {
        parameters = List.copyOf(parameters);
        responses = java.util.Collections.unmodifiableMap(new TreeMap<>(responses));
    }

    static OpenApiOperation of(String summary) {
        return new OpenApiOperation(summary, List.of(), null, Map.of());
    }

    OpenApiOperation query(String name, String meaning) {
        List<Parameter> more = new ArrayList<>(parameters);
        more.add(new Parameter(name, meaning));
        return new OpenApiOperation(summary, more, body, responses);
    }

    OpenApiOperation body(String meaning) {
        return new OpenApiOperation(summary, parameters, meaning, responses);
    }

    OpenApiOperation responses(int status, String meaning) {
        Map<Integer, String> more = new TreeMap<>(responses);
        more.put(status, meaning);
        return new OpenApiOperation(summary, parameters, body, more);
    }
}
