package io.tamada.harness;

import io.tamada.dcs.Json;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A position in a JSON document. A missing path, however deep, reads as null.
public record JsonTree(@Nullable Object value) {

    public static JsonTree of(String text) {
        return new JsonTree(Json.parse(text));
    }

    public JsonTree at(String... path) {
        Object here = value;
        for (String key : path) {
            here = here instanceof Map<?, ?> map ? map.get(key) : null;
        }
        return new JsonTree(here);
    }

    public List<JsonTree> items() {
        return value instanceof List<?> list
                ? list.stream().map(JsonTree::new).toList()
                : List.of();
    }

    public String text() {
        return String.valueOf(value);
    }
}
