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
/// @param answers the response descriptions by status code
record Operation(
        String summary,
        List<Parameter> parameters,
        @Nullable String body,
        Map<Integer, String> answers) {

    /// @param name the parameter name
    record Parameter(String name, String meaning) {}

    Operation {
        parameters = List.copyOf(parameters);
        answers = java.util.Collections.unmodifiableMap(new TreeMap<>(answers));
    }

    static Operation of(String summary) {
        return new Operation(summary, List.of(), null, Map.of());
    }

    Operation query(String name, String meaning) {
        List<Parameter> more = new ArrayList<>(parameters);
        more.add(new Parameter(name, meaning));
        return new Operation(summary, more, body, answers);
    }

    Operation body(String meaning) {
        return new Operation(summary, parameters, meaning, answers);
    }

    Operation answers(int status, String meaning) {
        Map<Integer, String> more = new TreeMap<>(answers);
        more.put(status, meaning);
        return new Operation(summary, parameters, body, more);
    }
}
