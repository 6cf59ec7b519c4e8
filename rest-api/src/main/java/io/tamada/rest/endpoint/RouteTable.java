package io.tamada.rest.endpoint;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/// Routes by method and path template. A segment such as `{name}` matches any segment. As in
/// Patroni, a template of one segment also matches the paths below it.
final class RouteTable {
    /// The routes by first path segment, then by template, then by method.
    private final Map<String, Map<List<String>, Map<String, Routes.Route>>> routes =
            new HashMap<>();

    /// @throws IllegalArgumentException if a request could match both this route and an earlier one
    void add(String method, String path, Routes.Route route) {
        List<String> template = segments(path);
        var related = routes.computeIfAbsent(template.getFirst(), _ -> new HashMap<>());
        if (related.keySet().stream()
                        .anyMatch(other -> !other.equals(template) && overlap(template, other))
                || related.computeIfAbsent(template, _ -> new HashMap<>())
                                .putIfAbsent(method, route)
                        != null) {
            throw new IllegalArgumentException(method + " " + path + " overlaps another route");
        }
    }

    /// Whether some route begins with the first segment of this path.
    boolean reserves(String path) {
        return routes.containsKey(Routes.firstPart(path));
    }

    /// Returns the routes of a path by method; empty if there are none.
    Map<String, Routes.Route> at(String path) {
        for (var entry : routes.getOrDefault(Routes.firstPart(path), Map.of()).entrySet()) {
            if (entry.getKey().size() == 1 || matches(entry.getKey(), segments(path))) {
                return entry.getValue();
            }
        }
        return Map.of();
    }

    private static boolean matches(List<String> template, List<String> path) {
        return template.size() == path.size()
                && IntStream.range(0, path.size())
                        .allMatch(i -> matches(template.get(i), path.get(i)));
    }

    private static boolean matches(String pattern, String segment) {
        return pattern.startsWith("{") || pattern.equals(segment);
    }

    private static boolean overlap(List<String> a, List<String> b) {
        return a.size() == 1
                || b.size() == 1
                || (a.size() == b.size()
                        && IntStream.range(0, a.size())
                                .allMatch(i ->
                                        matches(a.get(i), b.get(i))
                                                || matches(b.get(i), a.get(i))));
    }

    private static List<String> segments(String path) {
        return List.of(path.substring(1).split("/", -1));
    }
}
