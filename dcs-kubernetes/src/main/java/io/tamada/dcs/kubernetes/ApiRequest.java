package io.tamada.dcs.kubernetes;

import io.tamada.dcs.Json;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A request for objects of one kind in one namespace.
///
/// @param verb the RBAC verb
/// @param resource the plural RBAC resource name
/// @param name null for all objects, and for an object to be created
/// @param query the query parameters
/// @param body null for none
record ApiRequest(
        Verb verb,
        String namespace,
        String resource,
        @Nullable String name,
        Map<String, String> query,
        @Nullable String body) {

    enum Verb {
        GET("GET"),
        LIST("GET"),
        WATCH("GET"),
        CREATE("POST"),
        PATCH("PATCH"),
        DELETE("DELETE"),
        DELETECOLLECTION("DELETE");

        private final String method;

        Verb(String method) {
            this.method = method;
        }

        String method() {
            return method;
        }

        String word() {
            return name().toLowerCase(java.util.Locale.ROOT);
        }

        boolean isRead() {
            return method.equals("GET");
        }
    }

    static ApiRequest get(String namespace, String resource, String name) {
        return new ApiRequest(Verb.GET, namespace, resource, name, Map.of(), null);
    }

    static ApiRequest create(String namespace, String resource, Map<String, ?> object) {
        return new ApiRequest(
                Verb.CREATE, namespace, resource, null, Map.of(), Json.compact(object));
    }

    /// Creates a merge patch: it sets the given fields, deletes null fields and keeps the rest.
    static ApiRequest patch(String namespace, String resource, String name, Map<String, ?> change) {
        return new ApiRequest(
                Verb.PATCH, namespace, resource, name, Map.of(), Json.compact(change));
    }

    static ApiRequest delete(String namespace, String resource, String name) {
        return new ApiRequest(Verb.DELETE, namespace, resource, name, Map.of(), null);
    }

    /// Returns this request for one object as a request for a collection that has only that object.
    ///
    /// @param selectors further conditions that the object must meet
    ApiRequest asCollection(Verb collective, Map<String, String> selectors) {
        Map<String, String> all = new LinkedHashMap<>(selectors);
        all.put("fieldSelector", "metadata.name=" + Objects.requireNonNull(name));
        return new ApiRequest(collective, namespace, resource, null, all, null);
    }

    String path() {
        return "api/v1/namespaces/" + namespace + "/" + resource + (name == null ? "" : "/" + name);
    }

    /// Returns the RBAC rule that allows this request.
    String rule() {
        return "- {apiGroups: [''], resources: [" + resource + "], verbs: [" + verb.word() + "]}";
    }
}
