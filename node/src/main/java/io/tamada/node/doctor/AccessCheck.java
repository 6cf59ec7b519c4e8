package io.tamada.node.doctor;

import io.tamada.configuration.HostPort;
import io.tamada.ha.model.Finding;
import io.tamada.ha.model.MemberRole;
import io.tamada.io.host.HostNames;
import io.tamada.pg.hba.HbaRules;
import io.tamada.pg.internal.Credentials;
import io.tamada.pg.internal.PostgresText;
import io.tamada.pg.settings.BootstrapSettings;
import io.tamada.pg.settings.ServerSettings;
import io.tamada.pg.source.LoginRehearsal;
import io.tamada.pg.sql.LibpqDefaults;
import io.tamada.pg.sql.ServerAddress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Checks that the current or future `pg_hba.conf` allows the agent to connect, and the other
/// members to replicate and to run `pg_rewind`.
final class AccessCheck implements Check {

    /// The purpose of a connection, and the consequence if it is rejected.
    private enum Purpose {
        MANAGE("postgres", "manage this server", "the agent cannot monitor or manage its server"),
        STREAM(
                "replication",
                "replicate",
                "that member cannot replicate when this member is the primary"),
        REWIND(
                "postgres",
                "run pg_rewind",
                "that member cannot be rewound when this member is the primary");

        private final String database;
        private final String verb;
        private final String consequence;

        Purpose(String database, String verb, String consequence) {
            this.database = database;
            this.verb = verb;
            this.consequence = consequence;
        }
    }

    @Override
    public List<Finding> examine(DiagnosticContext context) {
        List<Finding> found = new ArrayList<>();
        checkPassword(context, "replication", found);
        checkPassword(context, "superuser", found);
        ServerSettings settings = context.settings();
        Source source = settings == null ? null : source(context, settings);
        if (settings == null || source == null) {
            return found;
        }
        HbaRules rules = HbaRules.of(source.lines());
        rules.invalidLines()
                .forEach(line ->
                        found.add(
                                Topic.PG_HBA.problem(
                                        source.name() + ": '" + line + "' is not a valid entry",
                                        "PostgreSQL does not start with an invalid entry, and a running server keeps its previous rules",
                                        "use the format: host replication USER ADDRESS/LENGTH METHOD")));
        rules.openToAll()
                .forEach(line ->
                        found.add(
                                Topic.PG_HBA.warning(
                                        source.name() + ": '" + line + "'",
                                        "any client that reaches the port can connect without a password",
                                        "restrict the entry to the network of the members, and use the method scram-sha-256")));
        LoginRehearsal logins = new LoginRehearsal(settings);
        ServerAddress own = logins.localTcpAddress();
        if (!logins.usesSocket(source.lines())
                && !source.admitsAgent()
                && !own.host().startsWith("/")) {
            String host = own.host().equals("localhost") ? "127.0.0.1" : own.host();
            checkConnection(source, rules, host, settings.superuser, Purpose.MANAGE, found);
        }
        for (String host : hosts(context)) {
            checkConnection(source, rules, host, settings.replication, Purpose.STREAM, found);
            if (settings.repair.useRewind()) {
                checkConnection(source, rules, host, logins.rewindRole(), Purpose.REWIND, found);
            }
        }
        return found;
    }

    /// The `pg_hba.conf` entries to check, and where they come from.
    ///
    /// @param admitsAgent whether the bootstrap adds the entry that the agent needs
    private record Source(String name, List<String> lines, boolean admitsAgent) {}

    /// Returns the configured entries, else those in the existing file, else those of a new
    /// cluster. Returns null if they cannot be determined.
    private static @Nullable Source source(DiagnosticContext context, ServerSettings settings) {
        if (DiagnosticContext.text(context.postgresql(), "parameters", "hba_file") != null) {
            return null;
        }
        // The other members log in to the primary.
        List<String> configured = settings.hba.forRole(MemberRole.PRIMARY);
        if (configured != null && !configured.isEmpty()) {
            return new Source("postgresql.pg_hba", configured, false);
        }
        Path file = settings.configDir.resolve("pg_hba.conf");
        if (Files.isReadable(file)) {
            try {
                return new Source(file.toString(), PostgresText.read(file).lines(), false);
            } catch (IOException e) {
                return null;
            }
        }
        BootstrapSettings bootstrap = context.bootstrap();
        if (bootstrap == null
                || !context.local().mayInitialize()
                || context.text("bootstrap", "method") != null) {
            return null;
        }
        String method = Objects.requireNonNullElse(bootstrap.authentication("host"), "md5");
        List<String> lines = new ArrayList<>(bootstrap.hba());
        for (String database : List.of("all", "replication")) {
            for (String address : List.of("127.0.0.1/32", "::1/128")) {
                lines.add(String.join(" ", "host", database, "all", address, method));
            }
        }
        return new Source("bootstrap.pg_hba", lines, true);
    }

    /// Returns the hosts of the other members. If none is known, returns this member's host
    /// instead, because all members usually have the same entries.
    private static Set<String> hosts(DiagnosticContext context) {
        Set<String> hosts = new LinkedHashSet<>(context.otherHosts());
        String own = context.text("postgresql", "connect_address");
        if (hosts.isEmpty() && own != null) {
            HostPort.parse(own, 5432).ifPresent(parsed -> hosts.addAll(parsed.hosts()));
            // Skip a name that resolves to a loopback address only on this host: no other member
            // connects from there.
            hosts.removeIf(host -> HostNames.hiddenLoopback(host).isPresent());
        }
        return hosts;
    }

    private static void checkPassword(DiagnosticContext context, String role, List<Finding> found) {
        String empty = "";
        if (empty.equals(context.text("postgresql", "authentication", role, "password"))) {
            found.add(
                    Topic.PG_HBA.warning(
                            context.nameAndLocation(
                                            "postgresql", "authentication", role, "password")
                                    + ": is empty",
                            "PostgreSQL never accepts an empty password",
                            "set a password, or remove the setting and use certificates"));
        }
    }

    private static void checkConnection(
            Source source,
            HbaRules rules,
            String host,
            Credentials role,
            Purpose purpose,
            List<Finding> found) {
        String user = role.usernameOrSystemUser();
        String caller = "user " + user + " from " + host;
        String aim = " to " + purpose.verb;
        boolean noTls = "disable".equals(role.tls().get("sslmode"));
        String problem =
                switch (rules.evaluate(purpose.database, user, host, noTls)) {
                    case ADMITTED -> null;
                    case PASSWORD ->
                            role.password() == null && !LibpqDefaults.mayHavePassword(user)
                                    ? "requires a password for "
                                            + caller
                                            + aim
                                            + ", but none is configured"
                                    : null;
                    case REJECTED -> "rejects " + caller + aim;
                    case NO_LINE -> "has no entry for " + caller + aim;
                };
        if (problem != null) {
            found.add(
                    Topic.PG_HBA.problem(
                            source.name() + " " + problem,
                            purpose.consequence,
                            "add an entry such as: host %s %s %s scram-sha-256"
                                    .formatted(purpose.database, user, addressField(host))));
        }
    }

    /// Formats a host for the address field: a CIDR address or a host name.
    private static String addressField(String host) {
        return host.contains(":") ? host + "/128" : host.matches("[0-9.]+") ? host + "/32" : host;
    }
}
