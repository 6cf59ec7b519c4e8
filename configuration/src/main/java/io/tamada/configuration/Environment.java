package io.tamada.configuration;

import io.tamada.configuration.LocatedDocument.EntryLocation;
import io.tamada.ha.limits.Input;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.internal.Values;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Settings from `PATRONI_*` and `TAMADA_*` environment variables. `TAMADA_*` takes precedence.
///
/// An empty variable is treated as unset. Values are converted as in Patroni.
public final class Environment {

    /// The variable that holds a complete configuration.
    private static final String DOCUMENT = "CONFIGURATION";

    private static final List<String> PREFIXES = List.of("PATRONI_", "TAMADA_");

    /// The variables of the launcher, and of the demo and the tests, which are not settings.
    private static final Pattern NO_SETTING =
            Pattern.compile(
                    "TAMADA_(JAVA_OPTS|START_CACHE|HOME|NEW_BIN_DIR|SERVERS|RELEASES|PATRONI_SOURCE|TIER|(CHAOS|CHECK|SIMULATOR|TEST)_.*)");

    /// Kubernetes sets variables for every Service in every container. For example, a Service named
    /// `patroni-etcd` produces `PATRONI_ETCD_SERVICE_HOST` and `PATRONI_ETCD_PORT_2379_TCP`.
    private static final Pattern SERVICE_VARIABLE =
            Pattern.compile(".*_(SERVICE_HOST|SERVICE_PORT(_.*)?|PORT_\\d+_(TCP|UDP|SCTP)(_.*)?)");

    private static final Pattern QUOTED = Pattern.compile("'[^']*'|\"[^\"]*\"");

    /// Legacy names, and names that Patroni documents but does not read.
    private static final Map<String, String> ALIASES =
            Map.of(
                    "LOGLEVEL", "LOG_LEVEL",
                    "LOGFORMAT", "LOG_FORMAT",
                    "LOG_DATEFMT", "LOG_DATEFORMAT",
                    "POSTGRESQL_BIN_IS_READY", "POSTGRESQL_BIN_PG_ISREADY");

    /// The settings whose invalid variables are errors. Falling back to the file's value would be
    /// unsafe, because they restrict access or select the DCS keys.
    private static final Set<String> NEVER_IGNORED =
            Set.of(
                    "citus.group",
                    "citus.databases",
                    "restapi.allowlist",
                    "restapi.allowlist_include_members",
                    "restapi.authenticate_reads");

    private static final String IGNORED = "; the variable is ignored";

    private final Map<String, String> variables;
    private final Catalogue catalogue;
    private final boolean strict;
    private final Map<String, Setting> known = new TreeMap<>();

    /// Captures the environment.
    ///
    /// @param variables the process environment; copied, so that a reload sees the same values
    public Environment(Map<String, String> variables, Catalogue catalogue) {
        this(variables, catalogue, false);
    }

    private Environment(Map<String, String> variables, Catalogue catalogue, boolean strict) {
        this.strict = strict;
        this.variables = new TreeMap<>(variables);
        this.catalogue = catalogue;
        for (Setting setting : catalogue.settings()) {
            if (setting.variable() != null) {
                known.put(setting.variable(), setting);
            }
        }
    }

    /// Returns a copy that rejects invalid variables instead of ignoring them. An operator's
    /// command must not silently go to the cluster in the file instead of the one in the variable.
    Environment strict() {
        return new Environment(variables, catalogue, true);
    }

    /// Returns the section names of the available DCS providers.
    Set<String> dcsSections() {
        return catalogue.dcsSections();
    }

    /// Returns the name and value of the variable that holds a complete configuration.
    Optional<Map.Entry<String, String>> document() {
        return PREFIXES.reversed().stream()
                .map(prefix -> prefix + DOCUMENT)
                .filter(name -> !variables.getOrDefault(name, "").isBlank())
                .map(name -> Map.entry(name, variables.getOrDefault(name, "")))
                .findFirst();
    }

    /// Returns the settings from individual variables.
    ///
    /// @param under the configuration that they override
    LocatedDocument settings(ConfigDocument under, Findings findings) {
        Map<String, @Nullable Object> root = new LinkedHashMap<>();
        Map<List<String>, EntryLocation> spots = new HashMap<>();
        for (String prefix : PREFIXES) {
            variables.forEach((variable, text) -> {
                Setting setting =
                        isGiven(prefix, variable, text)
                                ? setting(variable.substring(prefix.length()))
                                : null;
                if (setting != null) {
                    if (Input.isGarbled(text)) {
                        reportInvalidEncoding(variable, setting, findings);
                        return;
                    }
                    Object value = convertOrIgnore(variable, setting, text, findings);
                    if (value != null) {
                        put(root, setting.path(), value);
                        SourceLocation place = SourceLocation.variable(variable);
                        spots.put(setting.path(), new EntryLocation(place, place));
                    }
                }
            });
        }
        warnAboutUnknown(findings);
        warnAboutConflicts(findings);
        removeCredentialOnlySections(root, under);
        return new LocatedDocument(
                SourceLocation.of("the environment"), ConfigDocument.of(root), spots);
    }

    /// Reports a variable that is not valid in the locale's encoding. This is an error, because a
    /// wrong scope, path or login could do harm. A variable of the `log` section is only ignored.
    private static void reportInvalidEncoding(String variable, Setting setting, Findings findings) {
        if (setting.name().startsWith("log.")) {
            findings.invalid(SourceLocation.variable(variable), "", Input.GARBLED + IGNORED);
        } else {
            findings.refuse(SourceLocation.variable(variable), "", Input.GARBLED);
        }
    }

    /// Whether a variable with this prefix was set by the user. A Kubernetes Service named
    /// `patroni-etcd` also produces `PATRONI_ETCD_PORT=tcp://10.0.0.1:2379`, which has the name of
    /// a setting.
    private static boolean isGiven(String prefix, String variable, String text) {
        return variable.startsWith(prefix)
                && !text.isEmpty()
                && !(variable.endsWith("_PORT") && text.contains("://"));
    }

    private @Nullable Setting setting(String name) {
        return known.get(ALIASES.getOrDefault(name, name));
    }

    /// Warns when a setting has different values under the two prefixes.
    private void warnAboutConflicts(Findings findings) {
        known.keySet()
                .forEach(name -> {
                    String patroni = variables.getOrDefault(PREFIXES.getFirst() + name, "");
                    String tamada = variables.getOrDefault(PREFIXES.getLast() + name, "");
                    if (!patroni.isEmpty() && !tamada.isEmpty() && !patroni.equals(tamada)) {
                        findings.notice(
                                SourceLocation.variable(PREFIXES.getFirst() + name),
                                "",
                                "ignored because "
                                        + PREFIXES.getLast()
                                        + name
                                        + " is set to a different value; unset one of them");
                    }
                });
    }

    /// Warns about each unknown variable that has one of the prefixes.
    void warnAboutUnknown(Findings findings) {
        for (String prefix : PREFIXES) {
            variables.forEach((variable, text) -> {
                if (isGiven(prefix, variable, text)
                        && !NO_SETTING.matcher(variable).matches()
                        && !SERVICE_VARIABLE.matcher(variable).matches()) {
                    warnIfUnknown(prefix, variable.substring(prefix.length()), findings);
                }
            });
        }
    }

    private void warnIfUnknown(String prefix, String name, Findings findings) {
        if (setting(name) == null && !name.equals(DOCUMENT)) {
            String hint =
                    NearestName.of(name, known.keySet())
                            .map(nearest -> "; did you mean " + prefix + nearest + "?")
                            .orElse("");
            findings.notice(
                    SourceLocation.variable(prefix + name), "", "unknown variable, ignored" + hint);
        }
    }

    /// Converts a variable; returns null if it is invalid. Patroni ignores such a variable, so that
    /// the file's value stays in effect.
    private @Nullable Object convertOrIgnore(
            String variable, Setting setting, String text, Findings findings) {
        if (strict || NEVER_IGNORED.contains(setting.name())) {
            return value(variable, setting.type(), text, findings);
        }
        Findings problems = new Findings();
        Object value = value(variable, setting.type(), text, problems);
        for (Diagnostic each : problems.all()) {
            if (each.severity() == Diagnostic.Severity.REFUSED) {
                findings.invalid(each.place(), each.path(), each.text() + IGNORED);
            } else {
                findings.add(each);
            }
        }
        boolean converted =
                setting.type() instanceof ValueType.Flag
                        || setting.type() instanceof ValueType.Amount;
        if (converted && value instanceof String && !setting.type().accepts(value)) {
            findings.invalid(
                    SourceLocation.variable(variable),
                    setting.name(),
                    catalogue.invalidValueMessage(setting, setting.path(), value) + IGNORED);
            return null;
        }
        return value;
    }

    private static @Nullable Object value(
            String variable, ValueType type, String text, Findings findings) {
        return switch (type) {
            case ValueType.Listing _, ValueType.Options _ -> list(variable, text, findings);
            case ValueType.Mapping _ -> mapping(variable, text, findings);
            case ValueType.Anything _ ->
                    text.contains("%(") ? text : list(variable, text, findings);
            case ValueType.Flag _ -> Values.bool(text).<Object>map(flag -> flag).orElse(text);
            case ValueType.Fraction _ ->
                    ValueType.Fraction.number(text).<Object>map(number -> number).orElse(text);
            case ValueType.Amount n when n.unit() == ValueType.Amount.Unit.NONE -> number(text);
            case ValueType.Text _,
                    ValueType.OptionalText _,
                    ValueType.FilePath _,
                    ValueType.Amount _,
                    ValueType.Choice _,
                    ValueType.Ports _,
                    ValueType.Address _ ->
                    text;
        };
    }

    private static Object number(String text) {
        return Values.integer(text).isPresent() ? (Object) Values.integer(text).getAsLong() : text;
    }

    private static @Nullable Object list(String variable, String text, Findings findings) {
        boolean bracketed = QUOTED.matcher(text).replaceAll("").contains("[");
        String yaml = text.stripLeading().startsWith("-") || bracketed ? text : "[" + text + "]";
        Object value = YamlReader.value("environment variable " + variable, yaml, findings);
        return value instanceof List<?> || value == null ? value : List.of(value);
    }

    private static @Nullable Object mapping(String variable, String text, Findings findings) {
        String yaml = text.stripLeading().startsWith("{") ? text : "{" + text + "}";
        Object value = YamlReader.value("environment variable " + variable, yaml, findings);
        if (value != null && !(value instanceof Map<?, ?>)) {
            findings.refuse(
                    SourceLocation.variable(variable),
                    "",
                    "expected a mapping, for example: key1: value1, key2: value2");
            return null;
        }
        return value;
    }

    /// Removes a DCS section that has only a user name and password, unless the file has that
    /// section too. Credentials alone do not select a DCS.
    private void removeCredentialOnlySections(
            Map<String, @Nullable Object> root, ConfigDocument under) {
        for (String section : List.copyOf(new ArrayList<>(root.keySet()))) {
            if (catalogue.dcsSections().contains(section)
                    && under.at(section) == null
                    && root.get(section) instanceof Map<?, ?> map
                    && Set.of("username", "password", "password_file").containsAll(map.keySet())) {
                root.remove(section);
            }
        }
    }

    @SuppressWarnings("unchecked")
    private static void put(Map<String, @Nullable Object> root, List<String> path, Object value) {
        Map<String, @Nullable Object> here = root;
        for (String key : path.subList(0, path.size() - 1)) {
            // The path contains only maps created by this method.
            here =
                    (Map<String, @Nullable Object>)
                            here.computeIfAbsent(
                                    key, _ -> new LinkedHashMap<String, @Nullable Object>());
        }
        here.put(path.getLast(), value);
    }
}
