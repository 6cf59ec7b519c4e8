package io.tamada.configuration;

import io.tamada.configuration.Setting.Effect;
import io.tamada.configuration.Setting.Layer;
import io.tamada.ha.model.ConfigDocument;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Keeps settings that require an agent restart unchanged during a reload.
final class RestartSettings {

    private RestartSettings() {}

    /// Returns the changed document with the previous values of the settings that require a
    /// restart.
    ///
    /// @param needRestart receives the names of those that changed
    static ConfigDocument keepPreviousValues(
            Catalogue catalogue,
            ConfigDocument before,
            ConfigDocument changed,
            List<String> needRestart) {
        ConfigDocument result = changed;
        for (List<String> path : paths(catalogue)) {
            String[] keys = path.toArray(String[]::new);
            ConfigDocument old = withoutReloaded(catalogue, path, before);
            if ((before.at(keys) == null) != (changed.at(keys) == null)
                    || !sameText(
                            old.at(keys), withoutReloaded(catalogue, path, changed).at(keys))) {
                needRestart.add(String.join(".", path));
                result = ConfigDocument.of(with(result.root(), path, before.at(keys)));
            }
        }
        return result;
    }

    /// A DCS section is treated as one unit, except for its reloadable settings. A mix of old and
    /// new values might not connect to any DCS.
    private static List<List<String>> paths(Catalogue catalogue) {
        List<List<String>> paths = new ArrayList<>();
        for (Setting setting : catalogue.settings()) {
            boolean store = catalogue.dcsSections().contains(setting.path().getFirst());
            if (setting.effect() == Effect.RESTART && setting.layer() != Layer.DYNAMIC && !store) {
                paths.add(setting.path());
            }
        }
        new TreeSet<>(catalogue.dcsSections()).forEach(section -> paths.add(List.of(section)));
        return paths;
    }

    /// Returns the document without the reloadable settings under this path.
    private static ConfigDocument withoutReloaded(
            Catalogue catalogue, List<String> place, ConfigDocument document) {
        ConfigDocument result = document;
        for (Setting setting : catalogue.settings()) {
            List<String> path = setting.path();
            boolean inside =
                    path.size() > place.size() && path.subList(0, place.size()).equals(place);
            if (inside
                    && setting.effect() == Effect.RELOAD
                    && document.at(path.toArray(String[]::new)) != null) {
                result = ConfigDocument.of(with(result.root(), path, null));
            }
        }
        return result;
    }

    private static boolean sameText(@Nullable Object one, @Nullable Object other) {
        return (one == null) == (other == null) && tree(one).sameText(tree(other));
    }

    private static ConfigDocument tree(@Nullable Object value) {
        Map<String, @Nullable Object> root = new LinkedHashMap<>();
        root.put("value", value);
        return ConfigDocument.of(root);
    }

    /// @param value null removes the existing value
    private static Map<String, @Nullable Object> with(
            Map<?, ?> map, List<String> path, @Nullable Object value) {
        Map<String, @Nullable Object> result = new LinkedHashMap<>();
        map.forEach((key, each) -> result.put(String.valueOf(key), each));
        String key = path.getFirst();
        List<String> rest = path.subList(1, path.size());
        Object next = value;
        if (!rest.isEmpty()) {
            Map<String, @Nullable Object> inner =
                    with(map.get(key) instanceof Map<?, ?> there ? there : Map.of(), rest, value);
            next = inner.isEmpty() ? null : inner;
        }
        if (next == null) {
            result.remove(key);
        } else {
            result.put(key, next);
        }
        return result;
    }
}
