package io.tamada.configuration;

import io.tamada.configuration.Diagnostic.Severity;
import io.tamada.configuration.Setting.Requirement;
import io.tamada.ha.limits.ConfigLimit;
import io.tamada.ha.model.ClusterSettings;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.internal.Values;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Checks that involve more than one value: conflicting settings, and settings that cannot work as
/// configured.
final class CrossChecks {

    /// The password in the sample files up to release 0.3.0. Running members may still use it.
    static final String SAMPLE_PASSWORD = "change-me";

    static final String PLACEHOLDER = "#FIXME";

    private static final Set<String> UNREACHABLE =
            Set.of("127.0.0.1", "0.0.0.0", "*", "::1", "localhost", "::");

    private static final Pattern VALID_STANDBY_NAME = Pattern.compile("[ -~&&[^,]]{1,63}");

    private final Catalogue catalogue;
    private final LocatedDocument local;
    private final Findings findings;

    CrossChecks(Catalogue catalogue, LocatedDocument local, Findings findings) {
        this.catalogue = catalogue;
        this.local = local;
        this.findings = findings;
    }

    void check() {
        checkPlaceholders(local.document().root(), List.of());
        checkMemberName();
        checkStandbyName();
        checkReachable("restapi", "connect_address");
        checkReachable("postgresql", "connect_address");
        checkTagConflict("tags", "nofailover", "failover_priority");
        checkTagConflict("tags", "nosync", "sync_priority");
        requireBoth("restapi", "authentication", "username", "password");
        checkCredentials();
        checkClientCertificates();
        checkStandbyCluster();
        checkCitus();
        checkBootstrapDcs();
        checkBootstrapMethod();
    }

    /// Reports placeholders left in a generated template.
    private void checkPlaceholders(@Nullable Object value, List<String> path) {
        if (value instanceof Map<?, ?> map) {
            map.forEach((key, inner) -> {
                List<String> here = new ArrayList<>(path);
                here.add(String.valueOf(key));
                checkPlaceholders(inner, here);
            });
        } else if (value instanceof List<?> list) {
            list.forEach(item -> checkPlaceholders(item, path));
        } else if (SAMPLE_PASSWORD.equals(value) && catalogue.isSecret(path)) {
            findings.notice(
                    local.locationOf(path),
                    String.join(".", path),
                    "is the publicly known password of the sample files; change it");
        } else if (value instanceof String text && text.startsWith(PLACEHOLDER)) {
            // A placeholder password is publicly known, and the cluster name and data directory
            // must be set.
            boolean unsafe =
                    catalogue.isSecret(path)
                            || catalogue
                                    .local(path)
                                    .filter(s -> s.need() == Requirement.REQUIRED)
                                    .isPresent();
            findings.add(
                    new Diagnostic(
                            unsafe ? Severity.REFUSED : Severity.INVALID,
                            local.locationOf(path),
                            String.join(".", path),
                            "replace the placeholder " + PLACEHOLDER));
        }
    }

    /// Refuses the reserved name, and a name with surrounding white space, which is stripped when
    /// the name is read from a DCS key.
    private void checkMemberName() {
        String name = text("name");
        if (name != null && !name.equals(name.strip())) {
            findings.refuse(
                    place("name"),
                    "name",
                    "'" + name + "' begins or ends with white space; remove it");
        }
        if (MemberName.RESERVED.equals(name)) {
            findings.refuse(
                    place("name"),
                    "name",
                    "this name is reserved for strict synchronous mode; choose another name");
        }
    }

    /// Warns about a name that a synchronous standby cannot have. PostgreSQL truncates a standby's
    /// name and replaces its non-ASCII characters, and the DCS stores the names of synchronous
    /// standbys as a comma-separated list.
    private void checkStandbyName() {
        String name = text("name");
        if (name != null && !VALID_STANDBY_NAME.matcher(name).matches()) {
            findings.notice(
                    place("name"),
                    "name",
                    "a member with this name cannot be a synchronous standby; use at most 63 ASCII characters and no comma");
        }
    }

    private void checkReachable(String... path) {
        String address = text(path);
        if (address == null) {
            return;
        }
        HostPort.parse(address, 5432)
                .ifPresent(parsed -> {
                    if (parsed.hosts().isEmpty()
                            || parsed.hosts().stream().anyMatch(UNREACHABLE::contains)) {
                        findings.notice(
                                place(path),
                                String.join(".", path),
                                "other hosts cannot connect to '"
                                        + address
                                        + "'; use an externally reachable address of this host");
                    }
                });
    }

    private void checkTagConflict(String section, String flag, String priority) {
        Object on = local.document().at(section, flag);
        Object rank = local.document().at(section, priority);
        if (on != null && rank != null) {
            boolean contradict =
                    Values.bool(on).orElse(false) == (Values.integer(rank).orElse(1) > 0);
            String text = "is set together with " + section + "." + flag + "; set only one of them";
            if (contradict) {
                findings.invalid(place(section, priority), section + "." + priority, text);
            } else {
                findings.notice(place(section, priority), section + "." + priority, text);
            }
        }
    }

    private void requireBoth(String section, String inner, String first, String second) {
        if (local.document().at(section, inner) instanceof Map<?, ?> map && !map.isEmpty()) {
            for (String key : List.of(first, second)) {
                if (map.get(key) == null) {
                    findings.refuse(
                            place(section, inner),
                            section + "." + inner,
                            "requires both "
                                    + first
                                    + " and "
                                    + second
                                    + "; "
                                    + key
                                    + " is missing");
                }
            }
        }
    }

    /// Reports a user name or password with a line break. Standbys and programs such as `pg_rewind`
    /// read it from a password file, which cannot contain one. The agent's own connections do not
    /// use that file, so a running cluster may have such a password, and the finding must not
    /// prevent a start.
    private void checkCredentials() {
        for (String user : PostgresSettingsList.USERS) {
            for (String key : List.of("username", "password")) {
                String[] path = {"postgresql", "authentication", user, key};
                String value = text(path);
                if (value != null
                        && value.chars().anyMatch(c -> c == '\n' || c == '\r' || c == 0)) {
                    findings.invalid(
                            place(path),
                            String.join(".", path),
                            "contains a line break or a null character, so standbys and pg_rewind cannot log in with it; remove it here and in PostgreSQL (echo and a YAML block add a line break at the end)");
                }
            }
        }
    }

    private void checkClientCertificates() {
        String mode = text("restapi", "verify_client");
        if (mode == null || mode.equalsIgnoreCase("none")) {
            return;
        }
        String problem = null;
        if (text("restapi", "certfile") == null) {
            problem = "has no effect without restapi.certfile; no client certificate is checked";
        } else if (text("restapi", "cafile") == null) {
            problem =
                    "no client certificate is trusted, so every request that requires one is rejected; set restapi.cafile";
        } else if (mode.equalsIgnoreCase("required") && text("ctl", "certfile") == null) {
            // This is only a warning, because there may be no other member, or the others may have
            // another setting.
            findings.notice(
                    place("restapi", "verify_client"),
                    "restapi.verify_client",
                    "this member has no client certificate, so members with this setting reject its requests and no switchover works; set ctl.certfile");
        }
        if (problem != null) {
            findings.invalid(place("restapi", "verify_client"), "restapi.verify_client", problem);
        }
    }

    /// Checks that `standby_cluster` names a replication source. Without one, the cluster would
    /// silently bootstrap as an independent cluster.
    private void checkStandbyCluster() {
        ConfigDocument standby = local.document().section("bootstrap", "dcs", "standby_cluster");
        boolean active =
                Stream.of("host", "port", "restore_command")
                        .map(standby::at)
                        .anyMatch(value -> value != null && !value.toString().isBlank());
        if (!standby.root().isEmpty() && !active) {
            findings.invalid(
                    place("bootstrap", "dcs", "standby_cluster"),
                    "bootstrap.dcs.standby_cluster",
                    "no replication source is configured; set host, port or restore_command");
        }
    }

    /// Refuses an invalid `citus` section. Without its group, a member would use other DCS keys
    /// than its peers, and could be elected as a second primary.
    private void checkCitus() {
        ConfigDocument citus = local.document().section("citus");
        boolean reported =
                findings.of(Severity.REFUSED).stream().anyMatch(f -> f.path().startsWith("citus."));
        String problem = reported ? null : CitusSection.problem(citus);
        if (problem != null) {
            findings.refuse(
                    place("citus"),
                    "citus",
                    problem
                            + "; correct the section, or remove it if this member is in no Citus group");
        }
    }

    /// Reports the values that the dynamic configuration parser would not use as written.
    private void checkBootstrapDcs() {
        String tooLarge =
                ConfigLimit.objection(
                        ConfigDocument.EMPTY, local.document().section("bootstrap", "dcs"));
        if (tooLarge != null) {
            findings.invalid(place("bootstrap", "dcs"), "bootstrap.dcs", tooLarge);
        }

        Map<String, List<String>> problems =
                ClusterSettings.problemsBySetting(local.document().section("bootstrap", "dcs"));
        for (Map.Entry<String, List<String>> setting : problems.entrySet()) {
            String key = setting.getKey();
            SourceLocation place = local.locationOf(List.of("bootstrap", "dcs", key));
            boolean known =
                    findings.all().stream().anyMatch(f -> f.path().equals("bootstrap.dcs." + key));
            if (!known) {
                setting.getValue().forEach(text -> findings.notice(place, "bootstrap.dcs", text));
            }
        }
    }

    private void checkBootstrapMethod() {
        String method = text("bootstrap", "method");
        if (method != null
                && !method.equals("initdb")
                && local.document().at("bootstrap", method, "command") == null) {
            findings.invalid(
                    place("bootstrap", "method"),
                    "bootstrap.method",
                    "bootstrap." + method + ".command is not set, so initdb would be used");
        }
    }

    private @Nullable String text(String... path) {
        Object value = local.document().at(path);
        return value == null || value instanceof Map || value instanceof List || value.equals("")
                ? null
                : value.toString();
    }

    private SourceLocation place(String... path) {
        return local.locationOf(List.of(path));
    }
}
