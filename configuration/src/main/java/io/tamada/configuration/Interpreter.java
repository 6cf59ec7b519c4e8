package io.tamada.configuration;

import io.tamada.configuration.Catalogue.Branch;
import io.tamada.configuration.Diagnostic.Severity;
import io.tamada.ha.model.ConfigDocument;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Converts a configuration as written into the effective configuration. Each known setting gets
/// the value of its [InterpretedValue], and invalid values are reported.
///
/// An ignored local value becomes null but keeps its key, because a local key overrides the dynamic
/// one regardless of its value.
final class Interpreter {

    /// Sections for which Patroni tolerates a value that is not a mapping.
    private static final Set<String> OPTIONAL_SECTIONS = Set.of("journal", "postgresql.callbacks");

    private static final List<String> PARAMETERS = List.of("postgresql", "parameters");

    /// Receives the problems found in values.
    interface Report {
        void add(Severity severity, List<String> path, String text);
    }

    private final Catalogue catalogue;
    private final Report report;

    /// True if invalid values must not prevent the agent from starting.
    private final boolean lenient;

    private Interpreter(Catalogue catalogue, Report report, boolean lenient) {
        this.catalogue = catalogue;
        this.report = report;
        this.lenient = lenient;
    }

    /// Returns the effective local configuration. `bootstrap.dcs` is checked but left as written.
    /// Errors in it, or in the section of an unused DCS, do not prevent the agent from starting.
    static LocatedDocument local(Catalogue catalogue, LocatedDocument given, Findings findings) {
        Report report =
                (severity, path, text) ->
                        findings.add(
                                new Diagnostic(
                                        severity,
                                        given.locationOf(path),
                                        String.join(".", path),
                                        text));
        Map<String, @Nullable Object> root = new LinkedHashMap<>();
        String store = catalogue.dcsSectionOf(given.document());
        given.document()
                .root()
                .forEach((key, value) -> {
                    boolean unused = catalogue.dcsSections().contains(key) && !key.equals(store);
                    Branch branch = catalogue.localRoot().children.get(key);
                    root.put(
                            key,
                            branch == null
                                    ? value
                                    : new Interpreter(catalogue, report, unused)
                                            .value(branch, value, List.of(key)));
                });
        return new LocatedDocument(given.source(), ConfigDocument.of(root), given.locations());
    }

    /// Returns the dynamic configuration with the effective values of its `postgresql` section. Any
    /// client may have written it, and one invalid value must not invalidate the others. The other
    /// sections have their own parser that does the same.
    ///
    /// @param problems receives a message for each value that is not used as written
    static ConfigDocument dynamic(
            Catalogue catalogue, ConfigDocument given, List<String> problems) {
        return dynamic(
                catalogue,
                given,
                (_, path, text) -> problems.add(String.join(".", path) + ": " + text));
    }

    static ConfigDocument dynamic(Catalogue catalogue, ConfigDocument given, Report report) {
        String key = PARAMETERS.getFirst();
        Branch branch = catalogue.dynamicRoot().children.get(key);
        if (branch == null || given.at(key) == null) {
            return given;
        }

        Map<String, @Nullable Object> root = new LinkedHashMap<>(given.root());
        root.put(
                key,
                new Interpreter(catalogue, report, true)
                        .value(branch, given.at(key), List.of(key)));
        return ConfigDocument.of(root);
    }

    /// Reports the invalid values of one key of the dynamic configuration.
    static void checkDynamic(
            Catalogue catalogue, String key, @Nullable Object given, Report report) {
        Branch branch = catalogue.dynamicRoot().children.get(key);
        if (branch != null) {
            Object _ = new Interpreter(catalogue, report, true).value(branch, given, List.of(key));
        }
    }

    private @Nullable Object value(Branch branch, @Nullable Object given, List<String> path) {
        if (path.equals(Catalogue.BOOTSTRAP_DCS) && !lenient) {
            Object _ = new Interpreter(catalogue, report, true).value(branch, given, path);
            return given;
        }
        if (path.equals(PARAMETERS) && (given == null || InterpretedValue.isEmpty(given))) {
            // Null would delete the dynamic parameters when the two are merged.
            return Map.of();
        }
        Setting setting = branch.setting;
        boolean section = setting == null || !branch.children.isEmpty();
        if (section
                && !(given instanceof Map)
                && (given == null || InterpretedValue.isEmpty(given))) {
            return null;
        }
        Object value = setting == null ? section(given, path) : setting(setting, given, path);
        return value instanceof Map<?, ?> map ? entries(branch, map, path) : value;
    }

    private @Nullable Object section(@Nullable Object given, List<String> path) {
        if (given instanceof Map) {
            return given;
        }
        boolean ignored = lenient || OPTIONAL_SECTIONS.contains(String.join(".", path));
        String text = "expected " + new ValueType.Mapping().allowed();
        report.add(
                ignored ? Severity.INVALID : Severity.REFUSED,
                path,
                ignored ? text + "; it is ignored" : text);
        return ignored ? null : given;
    }

    private @Nullable Object setting(Setting setting, @Nullable Object given, List<String> path) {
        InterpretedValue interpreted = InterpretedValue.of(setting, given);
        if (lenient && interpreted.severity() == Severity.REFUSED) {
            interpreted = new InterpretedValue(null, Severity.INVALID, "it is ignored");
        }
        Severity severity = interpreted.severity();
        if (severity == Severity.NOTICE) {
            report.add(severity, path, interpreted.remark());
        } else if (severity != null) {
            String problem =
                    given == null
                            ? "has no value"
                            : catalogue.invalidValueMessage(setting, path, given);
            report.add(
                    severity,
                    path,
                    interpreted.remark().isEmpty()
                            ? problem
                            : problem + "; " + interpreted.remark());
        }
        return interpreted.value();
    }

    private Map<String, @Nullable Object> entries(
            Branch branch, Map<?, ?> given, List<String> path) {
        Map<String, @Nullable Object> result = new LinkedHashMap<>();
        given.forEach((name, value) -> {
            String key = String.valueOf(name);
            Branch known = branch.children.get(SharedParameters.key(Catalogue.inLayer(path), key));
            if (known != null) {
                Object effective = value(known, value, with(path, key));
                if (effective != null || !lenient) {
                    result.put(key, effective);
                }
            } else if (holdsScalars(path) && (value instanceof Map || value instanceof List)) {
                report.add(
                        Severity.INVALID,
                        with(path, key),
                        "expected a single value; it is ignored (check the indentation)");
            } else {
                result.put(key, value);
            }
        });
        return result;
    }

    private static boolean holdsScalars(List<String> path) {
        List<String> inner = Catalogue.inLayer(path);
        return inner.size() == 2
                && inner.getFirst().equals(PARAMETERS.getFirst())
                && inner.getLast().matches("parameters.*|recovery_conf|callbacks|bin_name");
    }

    private static List<String> with(List<String> path, String key) {
        List<String> longer = new ArrayList<>(path);
        longer.add(key);
        return longer;
    }
}
