package io.tamada.pg.settings;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// User options for a PostgreSQL tool. Options that the agent must control are rejected. An option
/// may be repeated, such as one mapping per tablespace.
public record ProgramOptions(List<Option> all) {

    public static final ProgramOptions NONE = new ProgramOptions(List.of());

    /// @param value null for a bare option
    public record Option(String name, @Nullable String value) {}

    public ProgramOptions {
        all = List.copyOf(all);
    }

    public boolean has(String name) {
        return all.stream().anyMatch(option -> option.name().equals(name));
    }

    /// Returns the values of an option; empty if it is absent or has no value.
    public List<String> values(String name) {
        List<String> values = new ArrayList<>();
        for (Option option : all) {
            if (option.name().equals(name) && option.value() != null) {
                values.add(option.value());
            }
        }
        return values;
    }

    /// The WAL directory that `initdb` or `pg_basebackup` is given; null for none.
    public @Nullable Path walDirectory() {
        return Stream.concat(values("waldir").stream(), values("xlogdir").stream())
                .findFirst()
                .map(path -> Path.of(path).normalize())
                .orElse(null);
    }

    /// Returns the options whose names are in the given set.
    public List<String> forbidden(Set<String> names) {
        return all.stream().map(Option::name).filter(names::contains).distinct().sorted().toList();
    }

    public List<String> arguments(Set<String> except) {
        List<String> result = new ArrayList<>();
        for (Option option : all) {
            if (!except.contains(option.name())) {
                String name = "--" + option.name();
                result.add(option.value() == null ? name : name + "=" + option.value());
            }
        }
        return result;
    }
}
