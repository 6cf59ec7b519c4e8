package io.tamada.pg.config.trial;

import io.tamada.io.libpq.LibpqEnvironment;
import io.tamada.pg.hba.HbaRules;
import io.tamada.pg.internal.Credentials;
import io.tamada.pg.login.Logins;
import io.tamada.pg.settings.ServerSettings;
import io.tamada.pg.sql.LibpqDefaults;
import io.tamada.pg.sql.LocalAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Finds the connections that new access rules refuse although the previous rules allowed them. A
/// connection that neither set of rules seems to allow is ignored, because it may come from a
/// translated address (NAT).
///
/// @param total why the agent or all replication would be locked out; null if neither would
/// @param partial the other connections that would be locked out
public record LockOuts(@Nullable String total, List<String> partial) {

    private static final List<String> REQUIRE_TLS = List.of("require", "verify-ca", "verify-full");

    static final String SOCKETS = "unix_socket_directories";

    static final LockOuts NONE = new LockOuts(null, List.of());

    /// @param tlsOff whether the server has TLS disabled
    /// @param agentHost the host or socket directory by which the agent connects
    record Rules(HbaRules entries, boolean tlsOff, String agentHost) {}

    /// @param host null for any host
    private record Login(
            String purpose, Credentials role, String database, @Nullable String host) {}

    /// @param members the hosts of the members, including this one
    static LockOuts of(Rules before, Rules after, ServerSettings settings, List<String> members) {

        String agent =
                refusal(before, agent(settings, before)) == null
                        ? lockOutMessage(after, agent(settings, after))
                        : null;
        String anywhere = newRefusal(before, after, replication(settings, null));
        List<Login> standbys =
                members.stream()
                        .map(host -> replication(settings, host))
                        .filter(login -> refusal(before, login) == null)
                        .toList();
        List<String> lost =
                new ArrayList<>(
                        standbys.stream()
                                .map(login -> newRefusal(before, after, login))
                                .filter(Objects::nonNull)
                                .toList());
        if (agent != null || anywhere != null) {
            return new LockOuts(agent != null ? agent : anywhere, List.of());
        }
        if (!lost.isEmpty() && lost.size() == standbys.size()) {
            return new LockOuts(lost.getFirst(), List.of());
        }
        if (settings.repair.useRewind()) {
            members.stream()
                    .map(host ->
                            newRefusal(
                                    before,
                                    after,
                                    new Login(
                                            "pg_rewind", settings.rewind, settings.database, host)))
                    .filter(Objects::nonNull)
                    .forEach(lost::add);
        }
        return new LockOuts(null, lost);
    }

    /// Returns why these entries of `pg_hba.conf` are certain to refuse the agent.
    public static Optional<String> ofAgent(ServerSettings settings, List<String> hba) {
        Rules rules = withTls(settings, hba);
        return Optional.ofNullable(lockOutMessage(rules, agent(settings, rules)));
    }

    /// Returns why these entries of `pg_hba.conf` are certain to refuse replication or `pg_rewind`
    /// from the given hosts.
    public static List<String> ofMembers(
            ServerSettings settings, List<String> hba, Collection<String> hosts) {
        List<Login> logins = new ArrayList<>();
        for (String host : hosts) {
            logins.add(replication(settings, host));
            if (settings.repair.useRewind()) {
                Credentials role = Logins.of(settings).rewindRole();
                logins.add(new Login("pg_rewind", role, settings.database, host));
            }
        }
        Rules rules = withTls(settings, hba);
        return logins.stream()
                .map(login -> lockOutMessage(rules, login))
                .filter(Objects::nonNull)
                .toList();
    }

    /// Assumes that TLS is on, because only a trial start can show that it is not.
    private static Rules withTls(ServerSettings settings, List<String> hba) {
        Map<String, String> parameters =
                Objects.requireNonNullElse(settings.parameters.base(), Map.of());
        return new Rules(HbaRules.of(hba), false, agentHost(settings, parameters, () -> hba));
    }

    /// Returns the host or socket directory through which the agent would connect. It is derived
    /// from the settings alone, because the result must not depend on whether the server is
    /// running.
    static String agentHost(
            ServerSettings settings, Map<String, String> parameters, Supplier<List<String>> hba) {
        String sockets = parameters.getOrDefault(SOCKETS, "/").strip();
        return Logins.of(settings).usesSocket(hba) && sockets.startsWith("/")
                ? sockets
                : LocalAddress.reachable(settings.listen.host());
    }

    private static Login agent(ServerSettings settings, Rules rules) {
        return new Login("the agent", settings.superuser, settings.database, rules.agentHost());
    }

    private static Login replication(ServerSettings settings, @Nullable String host) {
        return new Login("replication", settings.replication, "replication", host);
    }

    private static @Nullable String newRefusal(Rules before, Rules after, Login login) {
        return refusal(before, login) == null ? lockOutMessage(after, login) : null;
    }

    private static @Nullable String lockOutMessage(Rules rules, Login login) {
        String refusal = refusal(rules, login);
        if (refusal == null) {
            return null;
        }
        String host = login.host();
        return "it would lock out %s (user %s%s): %s"
                .formatted(
                        login.purpose(),
                        login.role().usernameOrSystemUser(),
                        host == null
                                ? ""
                                : host.startsWith("/")
                                        ? " on the Unix-domain socket"
                                        : " from " + host,
                        refusal);
    }

    /// Returns why a login is certain to fail; null if it may succeed.
    private static @Nullable String refusal(Rules rules, Login login) {
        Credentials role = login.role();
        String user = role.usernameOrSystemUser();
        boolean socket = login.host() != null && login.host().startsWith("/");
        Map<String, String> tls =
                socket ? role.tls() : LibpqEnvironment.ofProcess().complete(role.tls());
        String mode = tls.getOrDefault("sslmode", "");
        if (rules.tlsOff() && !socket && REQUIRE_TLS.contains(mode)) {
            return "its sslmode is " + mode + ", but TLS is off";
        }
        if (rules.tlsOff() && "require".equals(tls.get("channel_binding"))) {
            return "it requires channel binding, but TLS is off";
        }

        boolean noTls = rules.tlsOff() || mode.equals("disable");
        List<HbaRules.Rule> possible =
                rules.entries().candidates(login.database(), user, login.host(), noTls);
        if (possible.isEmpty()) {
            return rules.entries().candidates(login.database(), user, login.host(), false).isEmpty()
                    ? "no entry matches"
                    : "only a hostssl entry matches, but TLS is off";
        }
        return possible.stream().allMatch(rule -> refusal(rule, role) != null)
                ? refusal(possible.getLast(), role)
                : null;
    }

    private static @Nullable String refusal(HbaRules.Rule rule, Credentials role) {
        String user = role.usernameOrSystemUser();
        String why =
                switch (rule.method()) {
                    case "reject" -> "rejects it";
                    case "scram-sha-256", "md5", "password" ->
                            role.password() == null && !LibpqDefaults.mayHavePassword(user)
                                    ? "requires a password, but none is configured"
                                    : null;
                    case "cert" ->
                            role.tls().containsKey("sslcert") || LibpqDefaults.mayHaveCertificate()
                                    ? null
                                    : "requires a certificate, but none is configured";
                    case "peer" ->
                            rule.line().contains("map=")
                                            || user.equals(System.getProperty("user.name"))
                                    ? null
                                    : "requires the operating system user of that name";
                    default -> null;
                };
        return why == null ? null : "'" + maskSecrets(rule.line()) + "' " + why;
    }

    /// Returns an entry without the secrets of its LDAP or RADIUS options.
    public static String maskSecrets(String line) {
        return line.strip()
                .replaceAll("(?i)(\\w*(?:passw|secret)\\w*=)(\"[^\"]*\"|\\S+)", "$1******");
    }
}
