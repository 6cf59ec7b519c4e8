package io.tamada.dcs.kubernetes;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The relevant fields of a ConfigMap, Endpoints or Pod object.
///
/// @param version the resource version, which increases with every change of any object
/// @param node the node of a pod; null for other kinds, and before the pod is scheduled
/// @param address the IP address of a pod; null for other kinds, and before it has one
/// @param subsets the addresses of an Endpoints object
record KubeObject(
        String name,
        String uid,
        long version,
        Map<String, String> labels,
        Map<String, String> annotations,
        @Nullable String node,
        @Nullable String address,
        List<?> subsets) {

    KubeObject {
        labels = Map.copyOf(labels);
        annotations = Map.copyOf(annotations);
        subsets = List.copyOf(subsets);
    }

    /// Parses an object from the API server.
    ///
    /// @throws IllegalArgumentException if it is not a valid object
    static KubeObject of(Map<?, ?> tree) {
        Map<?, ?> metadata = part(tree, "metadata");
        if (!(metadata.get("name") instanceof String name)) {
            throw new IllegalArgumentException("the object has no name");
        }
        return new KubeObject(
                name,
                String.valueOf(metadata.get("uid")),
                version(metadata),
                texts(metadata, "labels"),
                texts(metadata, "annotations"),
                part(tree, "spec").get("nodeName") instanceof String node ? node : null,
                part(tree, "status").get("podIP") instanceof String ip && !ip.isEmpty() ? ip : null,
                tree.get("subsets") instanceof List<?> subsets ? subsets : List.of());
    }

    /// @throws IllegalArgumentException if there is no resource version
    static long version(Map<?, ?> metadata) {
        return Long.parseLong(String.valueOf(metadata.get("resourceVersion")));
    }

    /// Returns a nested object; empty if it is missing.
    static Map<?, ?> part(Map<?, ?> tree, String key) {
        return tree.get(key) instanceof Map<?, ?> inner ? inner : Map.of();
    }

    private static Map<String, String> texts(Map<?, ?> tree, String key) {
        Map<String, String> texts = new LinkedHashMap<>();
        part(tree, key).forEach((name, value) -> texts.put(name.toString(), value.toString()));
        return texts;
    }
}
