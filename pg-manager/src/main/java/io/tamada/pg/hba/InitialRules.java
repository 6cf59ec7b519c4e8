package io.tamada.pg.hba;

import io.tamada.pg.internal.Credentials;
import io.tamada.pg.sql.Sql;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// The access rules of a new cluster that has no `postgresql.pg_hba`. The first rule that matches
/// applies, so the agent's own comes first, then `bootstrap.pg_hba`, and those of `initdb` last.
///
/// @param hba the lines of `pg_hba.conf`
/// @param ident the lines to add to `pg_ident.conf`
public record InitialRules(List<String> hba, List<String> ident) {

    /// Marks the agent's rule in a cluster whose superuser has no password. The mark is in the
    /// file, so that every clone gets it, and it disappears when the user replaces the rules.
    private static final String ON_SOCKET = " # the agent, which has no password";

    /// Marks a rule that was copied into the configuration, and that the user has not chosen.
    private static final String COPIED = " # from initdb";

    private static final String NOTICE =
            "# CAUTION: Configuring the system for local \"trust\" authentication";

    private static final String SOCKET = "/";

    /// How the agent logs in to its own server.
    ///
    /// @param overSocket the value of `use_unix_socket`
    /// @param host the address that the agent connects to if it does not use the socket
    /// @param method the password method that accepts the superuser's stored password
    public record Agent(
            Credentials role, String database, boolean overSocket, String host, String method) {}

    /// @param written the lines of `bootstrap.pg_hba`
    /// @param ofInitdb the lines of the file that `initdb` has written
    public static InitialRules of(Agent agent, List<String> written, List<String> ofInitdb) {
        List<String> lines = new ArrayList<>(written);
        lines.addAll(ofInitdb);
        if (isTrusted(agent, HbaRules.of(lines))) {
            return new InitialRules(lines, List.of());
        }
        String user = agent.role().usernameOrSystemUser();
        PeerRule peer = new PeerRule(user);
        if (agent.role().password() == null) {
            lines.addFirst(peer.entry() + ON_SOCKET);
            return new InitialRules(lines, peer.mapping());
        }
        String entry =
                !agent.overSocket()
                        ? "host all " + Sql.identifier(user) + " samehost " + agent.method()
                        : peer.isMapped()
                                ? "local all " + Sql.identifier(user) + " " + agent.method()
                                : peer.entry();
        lines.addFirst(entry + " # the agent");
        return new InitialRules(lines, List.of());
    }

    private static boolean isTrusted(Agent agent, HbaRules rules) {
        String host = agent.host().equals("localhost") ? "127.0.0.1" : agent.host();
        List<HbaRules.Rule> possible =
                rules.candidates(
                        agent.database(),
                        agent.role().usernameOrSystemUser(),
                        agent.overSocket() ? SOCKET : host,
                        false);
        return !possible.isEmpty() && possible.stream().allMatch(HbaRules.Rule::trusts);
    }

    /// Whether an agent without a password must use the Unix-domain socket under these rules.
    public static boolean requireSocketForAgent(List<String> hba) {
        return hba.stream().anyMatch(line -> line.endsWith(ON_SOCKET));
    }

    /// Returns the entries in effect that `initdb` writes by default: they let every user of the
    /// host log in as any role.
    ///
    /// @param written lines that the user has configured, which are left out
    public static List<HbaRules.Rule> defaultTrustRules(List<String> hba, List<String> written) {
        HbaRules rules = HbaRules.of(hba);
        List<List<String>> chosen =
                HbaRules.of(written.stream().filter(line -> !line.endsWith(COPIED)).toList())
                        .rules()
                        .stream()
                        .map(HbaRules.Rule::fields)
                        .toList();
        return Stream.of("postgres", "replication")
                .flatMap(database ->
                        Stream.of(SOCKET, "127.0.0.1", "::1")
                                .flatMap(host ->
                                        rules.candidates(database, "", host, false).stream()))
                .filter(InitialRules::isInitdbTrustRule)
                .filter(rule -> !chosen.contains(rule.fields()))
                .toList();
    }

    /// Returns the entries of an existing file as they go into `postgresql.pg_hba`.
    ///
    /// `initdb` writes several `trust` rules and a notice. A single rule without that notice was
    /// written by the user, and stays as it is.
    ///
    /// @param file all lines of the file
    public static List<String> markCopiedFromInitdb(List<String> entries, List<String> file) {
        boolean ofInitdb =
                file.contains(NOTICE) || entries.stream().filter(InitialRules::trusts).count() > 1;
        return entries.stream()
                .map(line ->
                        ofInitdb && trusts(line) && !line.endsWith(COPIED) ? line + COPIED : line)
                .toList();
    }

    private static boolean trusts(String line) {
        return HbaRules.of(List.of(line)).rules().stream()
                .anyMatch(InitialRules::isInitdbTrustRule);
    }

    private static boolean isInitdbTrustRule(HbaRules.Rule rule) {
        return String.join(" ", rule.fields())
                .matches("(local|host) (all|replication) all (127\\.0\\.0\\.1/32|::1/128)? trust");
    }
}
