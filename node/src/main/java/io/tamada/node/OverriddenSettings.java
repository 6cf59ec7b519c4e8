package io.tamada.node;

import io.tamada.ha.model.ConfigDocument;
import io.tamada.pg.PostgresSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// Finds the changes of the dynamic configuration that a member's local configuration overrides.
final class OverriddenSettings {

    private static final String WITH_ROLE_VARIANTS = "^(parameters|pg_hba|pg_ident|pg_hosts)\\b";

    private OverriddenSettings() {}

    /// Returns the names of the changed settings that will not have their new value. The arguments
    /// are `postgresql` sections.
    static List<String> of(ConfigDocument before, ConfigDocument after, ConfigDocument local) {
        Map<String, String> old = settings(before);
        Map<String, String> wanted = settings(after);
        Map<String, String> effective = settings(PostgresSettings.merge(after, local));
        Map<String, String> own = settings(local);
        Set<String> changed = new TreeSet<>(wanted.keySet());
        changed.addAll(old.keySet());
        changed.removeIf(name -> Objects.equals(old.get(name), wanted.get(name)));

        List<String> overridden = new ArrayList<>();
        for (String name : changed) {
            if (local.root().containsKey(name.split("\\.", 2)[0])
                    && !Objects.equals(effective.get(name), wanted.get(name))) {
                overridden.add("postgresql." + name);
                continue;
            }
            for (String role : List.of("primary", "replica", "standby_leader")) {
                String variant = name.replaceFirst(WITH_ROLE_VARIANTS, "$1_" + role);
                if (!variant.equals(name)
                        && own.containsKey(variant)
                        && !own.get(variant).equals(wanted.get(name))) {
                    overridden.add("postgresql.%s in the role %s".formatted(name, role));
                }
            }
        }
        return overridden;
    }

    /// Flattens a section into named settings. Each parameter is a separate setting, and names are
    /// case-insensitive.
    private static Map<String, String> settings(ConfigDocument section) {
        Map<String, String> settings = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        section.root()
                .forEach((key, value) -> {
                    if (key.startsWith("parameters") && value instanceof Map<?, ?> parameters) {
                        parameters.forEach(
                                (name, each) -> settings.put(key + "." + name, "" + each));
                    } else if (value != null) {
                        settings.put(key, value.toString());
                    }
                });
        return settings;
    }
}
