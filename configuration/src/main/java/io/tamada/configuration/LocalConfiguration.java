package io.tamada.configuration;

import io.tamada.configuration.keys.AgentKeys;
import io.tamada.configuration.launch.BackendJars;
import io.tamada.ha.dcs.DcsProviders;
import io.tamada.ha.dcs.StoreSetting;
import io.tamada.ha.limits.ReplicationChoice;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.Tags;
import io.tamada.ha.model.internal.Values;
import io.tamada.ha.settings.DynamicKeys;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// A member's local configuration: the files, overridden by the environment. Immutable.
///
/// Use the accessors only if [#isRefused()] is false.
public final class LocalConfiguration {

    private final LocatedDocument placed;
    private final Catalogue catalogue;
    private final DcsProviders providers;
    private final List<Diagnostic> findings;

    LocalConfiguration(
            LocatedDocument given, Catalogue catalogue, DcsProviders providers, Findings findings) {
        this.catalogue = catalogue;
        this.providers = providers;
        boolean readable = !findings.isRefused();
        this.placed = readable ? Interpreter.local(catalogue, given, findings) : given;
        if (readable) {
            new Validator(catalogue, placed, findings).check();
            checkDcs(providers, findings);
        }
        this.findings = findings.all();
    }

    private LocalConfiguration(LocalConfiguration like, ConfigDocument document) {
        placed = new LocatedDocument(like.placed.source(), document, like.placed.locations());
        catalogue = like.catalogue;
        providers = like.providers;
        findings = like.findings;
    }

    /// Returns this configuration as a running agent can apply it. Settings that require a restart
    /// keep their previous values.
    ///
    /// @param needRestart receives the names of the changed settings that require a restart
    public LocalConfiguration reloadedOver(LocalConfiguration before, List<String> needRestart) {
        ConfigDocument document =
                RestartSettings.keepPreviousValues(
                        catalogue, before.document(), document(), needRestart);
        return needRestart.isEmpty() ? this : new LocalConfiguration(this, document);
    }

    /// Returns this configuration with settings replaced as by [ConfigDocument#patched]. They are
    /// not validated.
    public LocalConfiguration patched(ConfigDocument patch) {
        return new LocalConfiguration(this, document().patched(patch));
    }

    /// Returns the catalogue for the available DCS providers.
    static Catalogue catalogueFor(DcsProviders providers) {
        Map<String, List<StoreSetting>> stores = new HashMap<>();
        for (String section : providers.sections()) {
            stores.put(section, providers.forSection(section).settings());
        }
        return new Catalogue(stores);
    }

    private void checkDcs(DcsProviders providers, Findings findings) {
        List<String> given =
                providers.sections().stream().filter(s -> placed.document().at(s) != null).toList();
        if (given.isEmpty()) {
            findings.refuse(
                    placed.source(),
                    "",
                    BackendJars.missingFor(placed.document())
                                    .orElse(
                                            providers.sections().isEmpty()
                                                    ? BackendJars.missingAny()
                                                    : "no DCS is configured; add one of these sections: "
                                                            + String.join(
                                                                    ", ", providers.sections()))
                            + (providers.broken().isEmpty()
                                    ? ""
                                    : " (failed to load: " + providers.broken() + ")"));
        } else if (given.size() > 1) {
            findings.invalid(
                    placed.keyLocationOf(List.of(given.get(1))),
                    given.get(1),
                    "more than one DCS is configured; '"
                            + given.getFirst()
                            + "' is used; remove the other sections");
        }
        given.stream().findFirst().ifPresent(section -> problems(providers, section, findings));
    }

    /// Adds the provider's own checks of its section, unless the section already has an error.
    private void problems(DcsProviders providers, String section, Findings findings) {
        boolean known =
                findings.of(Diagnostic.Severity.REFUSED).stream()
                        .anyMatch(f -> (f.path() + ".").startsWith(section + "."));
        if (known) {
            return;
        }
        for (String problem :
                providers.forSection(section).problems(placed.document().section(section))) {
            findings.add(toDiagnostic(section, problem));
        }
    }

    /// Converts an error reported by an agent component into a finding with a source location.
    ///
    /// @param section the section that the error is about
    /// @param problem the message, prefixed with the setting name and a colon if it is about one
    ///   setting
    public Diagnostic toDiagnostic(String section, String problem) {
        int end = problem.indexOf(": ");
        boolean named =
                end > 0 && problem.startsWith(section) && !problem.substring(0, end).contains(" ");
        String path = named ? problem.substring(0, end) : section;
        return new Diagnostic(
                Diagnostic.Severity.REFUSED,
                placed.locationOf(List.of(path.split("\\."))),
                path,
                named ? problem.substring(end + 2) : problem);
    }

    /// Returns the errors and warnings for this configuration.
    public List<Diagnostic> findings() {
        return findings;
    }

    public boolean isRefused() {
        return findings.stream().anyMatch(f -> f.severity() == Diagnostic.Severity.REFUSED);
    }

    /// Returns the effective settings. An invalid but tolerated value is replaced by the value used
    /// instead.
    public ConfigDocument document() {
        return placed.document();
    }

    /// Returns the source location of a setting, for use in messages.
    public SourceLocation locationOf(String... path) {
        return placed.locationOf(List.of(path));
    }

    /// Returns `postgresql.data_dir` as an absolute path.
    public Path dataDir() {
        return Path.of(Objects.toString(document().at("postgresql", "data_dir"), ""))
                .toAbsolutePath()
                .normalize();
    }

    public String scope() {
        return text("scope");
    }

    public MemberName name() {
        return MemberName.of(text("name"));
    }

    public String namespace() {
        Object value = document().at("namespace");
        return value == null ? AgentKeys.NAMESPACE.defaultValue() : value.toString();
    }

    /// Returns the DCS section to use: the first configured one in alphabetical order.
    public String dcsSection() {
        return providers.sections().stream()
                .filter(section -> document().at(section) != null)
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("no DCS configured"));
    }

    /// Returns the `DcsProvider.listenSetting` of the DCS section.
    public Optional<String> dcsListenSetting() {
        String section = dcsSection();
        return providers.forSection(section).listenSetting(document().section(section));
    }

    /// Returns the `DcsProvider.peers` of the DCS section.
    public List<String> dcsPeers() {
        String section = dcsSection();
        return providers.forSection(section).peers(document().section(section));
    }

    /// Returns the Citus group; null without Citus.
    public @Nullable Integer citusGroup() {
        return !citusDatabases().isEmpty()
                        && document().at("citus", "group") instanceof Number group
                ? Integer.valueOf(group.intValue())
                : null;
    }

    /// Returns the databases with the Citus extension, without duplicates; empty without Citus.
    public List<String> citusDatabases() {
        return CitusSection.databases(document().section("citus"));
    }

    public Tags tags() {
        Map<String, Object> tags = new LinkedHashMap<>();
        document()
                .section("tags")
                .root()
                .forEach((name, value) -> {
                    if (value != null) {
                        tags.put(name, value);
                    }
                });
        return new Tags(tags);
    }

    /// Returns whether this member may bootstrap a new cluster. As in Patroni, a Citus member
    /// always may.
    public boolean mayInitialize() {
        return document().at("bootstrap") instanceof Map<?, ?> || citusGroup() != null;
    }

    /// Returns the initial dynamic configuration of a new cluster. It turns on synchronous mode
    /// unless the file chooses otherwise. `synchronous_mode` is set explicitly, because an absent
    /// key means off, for Patroni and for every existing cluster.
    public ConfigDocument initialDynamicConfig() {
        ConfigDocument first = document().section("bootstrap", "dcs");
        String mode = DynamicKeys.SYNCHRONOUS_MODE.name();
        if (first.at(mode) != null || !mayInitialize()) {
            return first;
        }
        if (citusGroup() != null) {
            // Data lost in one Citus group would leave it inconsistent with the other groups.
            return first.with(mode, "quorum");
        }
        return ReplicationChoice.isExplicitIn(first)
                        || ReplicationChoice.setsStandbyNames(document())
                ? first
                : first.with(mode, true);
    }

    /// Returns a dynamic configuration with the effective values of its `postgresql` section.
    ///
    /// @param problems receives a message for each value that is not used as written
    public ConfigDocument interpretDynamic(ConfigDocument dynamic, List<String> problems) {
        return Interpreter.dynamic(catalogue, dynamic, problems);
    }

    /// Returns the REST API credentials as `username:password`, from the section's `authentication`
    /// or legacy `auth` setting. Empty if neither is set.
    public Optional<String> basicAuthentication(String section) {
        Object user = document().at(section, "authentication", "username");
        Object password = document().at(section, "authentication", "password");
        if (user != null && password != null) {
            return Optional.of(user + ":" + password);
        }
        return Optional.ofNullable(document().at(section, "auth")).map(Object::toString);
    }

    /// Returns all secret values, so that they can be redacted from logs.
    public Set<String> secrets() {
        Set<String> secrets = new HashSet<>();
        Set<String> others = new HashSet<>();
        collect(document().root(), List.of(), secrets, others);
        // A password that equals a user name cannot be distinguished from it.
        secrets.removeAll(others);
        secrets.remove(CrossChecks.PLACEHOLDER);
        return secrets;
    }

    /// Returns the names of the settings that still have the password of the samples up to 0.3.0.
    public List<String> samplePasswords() {
        return catalogue.settings().stream()
                .filter(setting ->
                        setting.secret()
                                && CrossChecks.SAMPLE_PASSWORD.equals(
                                        document().at(setting.path().toArray(String[]::new))))
                .map(Setting::name)
                .toList();
    }

    private void collect(
            @Nullable Object value, List<String> path, Set<String> secrets, Set<String> others) {
        switch (value) {
            case null -> {}
            case Map<?, ?> map ->
                    map.forEach((key, inner) -> {
                        List<String> here = new java.util.ArrayList<>(path);
                        here.add(String.valueOf(key));
                        collect(inner, here, secrets, others);
                    });
            case List<?> list -> list.forEach(item -> collect(item, path, secrets, others));
            default -> (catalogue.isSecret(path) ? secrets : others).add(value.toString());
        }
    }

    /// Returns the value of a boolean setting, or the default if it has none.
    public boolean flag(boolean defaultValue, String... path) {
        return Values.bool(document().at(path)).orElse(defaultValue);
    }

    private String text(String key) {
        Object value = document().at(key);
        if (value == null) {
            throw new IllegalStateException(key + " is not configured");
        }
        return value.toString();
    }
}
