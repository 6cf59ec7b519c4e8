package io.tamada.configuration;

import io.tamada.ha.model.ConfigDocument;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Reads the `citus` section. It accepts only what Patroni accepts, so that members with the same
/// section agree on their DCS keys.
final class CitusSection {

    private CitusSection() {}

    /// Returns why the section cannot be used; null if it can, or has no value at all.
    static @Nullable String problem(ConfigDocument citus) {
        if (citus.root().values().stream().allMatch(Objects::isNull)) {
            return null;
        }
        if (!(citus.at("group") instanceof Number)) {
            return "group must be an integer without quotes";
        }
        boolean several = citus.root().containsKey("databases");
        if (several == citus.root().containsKey("database")) {
            return "exactly one of database and databases must be set";
        }
        if (!databases(citus).isEmpty()) {
            return null;
        }
        return several
                ? "databases must be a non-empty list of strings"
                : "database must be a non-empty string";
    }

    /// Returns the names in `databases` or `database`; empty if one of them is invalid.
    static List<String> databases(ConfigDocument citus) {
        Object one = citus.at("database");
        List<?> names =
                citus.at("databases") instanceof List<?> list
                        ? list
                        : one == null ? List.of() : List.of(one);
        return names.stream().allMatch(name -> name instanceof String text && !text.isBlank())
                ? names.stream().map(String::valueOf).distinct().toList()
                : List.of();
    }
}
