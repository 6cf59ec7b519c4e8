package io.tamada.node.doctor;

import io.tamada.ha.model.Alarm.Severity;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.Finding;
import io.tamada.ha.model.MemberStatus;
import io.tamada.io.host.HostNames;
import io.tamada.pg.health.ServerChecks;
import io.tamada.pg.settings.ServerSettings;
import io.tamada.pg.source.LoginRehearsal;
import io.tamada.pg.sql.PersistentSession;
import io.tamada.pg.sql.ServerAddress;
import io.tamada.pg.sql.Sql;
import java.sql.SQLException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Checks that the configured roles can log in to the running servers and have the required
/// privileges, and runs the agent's [ServerChecks] once.
final class ServerCheck implements HostCheck {

    /// The timeout of the first query, which includes the login. It is longer than the timeout of
    /// the login itself.
    private static final Duration LOGIN_TIMEOUT = Duration.ofSeconds(40);

    private static final String REWINDABLE =
            "SELECT current_setting('full_page_writes') = 'on' AND 'on' IN (current_setting('wal_log_hints'), current_setting('data_checksums'))";

    @Override
    public List<Finding> run(DiagnosticContext context) throws InterruptedException {
        ServerSettings settings = context.settings();
        if (settings == null) {
            return List.of();
        }
        CheckReport report = new CheckReport("server");
        LoginRehearsal logins = new LoginRehearsal(settings);
        Map<String, ServerAddress> upstreams = new LinkedHashMap<>();
        ClusterView view = context.view();
        MemberStatus leader = view == null ? null : view.leaderMember();
        ServerAddress address = DiagnosticContext.address(leader);
        if (leader != null && address != null && !leader.name().equals(context.local().name())) {
            upstreams.put("the leader " + leader.name(), address);
        }
        if (context.isServerRunning() && checkLocalServer(context, logins, report)) {
            String given = context.text("postgresql", "connect_address");
            ServerAddress own =
                    given == null
                            ? logins.localTcpAddress()
                            : ServerAddress.parse("postgresql.connect_address", given);
            // Skip a name that resolves to a loopback address only on this host, because a standby
            // would connect from another address.
            if (HostNames.hiddenLoopback(own.host()).isEmpty()
                    || HostNames.isSingleHost(own.host(), context.otherHosts())) {
                upstreams.put("PostgreSQL at " + own.urlForm(), own);
            }
        }
        checkReplicationLogins(logins, upstreams, report);
        return report.findings();
    }

    /// @return whether the agent can log in as a superuser
    private static boolean checkLocalServer(
            DiagnosticContext context, LoginRehearsal logins, CheckReport report)
            throws InterruptedException {
        ServerSettings settings = logins.settings();
        String user = settings.superuser.usernameOrSystemUser();
        try (PersistentSession sql = new PersistentSession(_ -> logins.connectAsSuperuser())) {
            if (!"on".equals(sql.one(LOGIN_TIMEOUT, "SHOW is_superuser"))) {
                report.problem(
                        "user " + user + " is not a superuser",
                        "the agent cannot promote the server, read files for pg_rewind or change settings",
                        "ALTER ROLE " + user + " SUPERUSER");
                return false;
            }
            if (settings.repair.useRewind() && !"t".equals(sql.one(REWINDABLE))) {
                report.under("rewind")
                        .warning(
                                "pg_rewind requires full_page_writes, and either wal_log_hints or data checksums",
                                "without them, a former primary must be reinitialized",
                                "set full_page_writes and wal_log_hints to on, and restart PostgreSQL");
            }
            ServerChecks.Report once = ServerChecks.once(settings, sql, context.time().wall());
            report.findings().addAll(once.findings());
            if (Boolean.FALSE.equals(once.observations().archives())) {
                report.under("archive")
                        .add(
                                Severity.NOTE,
                                "",
                                "WAL is not archived",
                                "a mistake such as DROP TABLE is replicated to all standbys, and point-in-time recovery needs a WAL archive",
                                "set archive_mode and archive_command (see docs/backups.md), unless pg_receivewal already saves the WAL");
            }
            return true;
        } catch (SQLException e) {
            String server = "PostgreSQL at " + logins.localAddress().urlForm();
            if (logins.libpqAdmitsSuperuser(e)) {
                report.problem(
                        "psql can log in to %s, but the agent's JDBC driver cannot: %s"
                                .formatted(server, Sql.problem(e)),
                        "the agent cannot monitor or manage its server, although Patroni can",
                        "set postgresql.use_unix_socket with a local peer entry in pg_hba, or put a password or a PEM key into postgresql.authentication.superuser");
            } else {
                reportRefusal(
                        server, user, e, "the agent cannot monitor or manage its server", report);
            }
            return false;
        }
    }

    /// Stops at a refused password, because repeated failures can lock the account.
    ///
    /// @param servers the addresses by the names for the messages
    private static void checkReplicationLogins(
            LoginRehearsal logins, Map<String, ServerAddress> servers, CheckReport report) {
        String user = logins.settings().replication.usernameOrSystemUser() + " (for replication)";
        for (Map.Entry<String, ServerAddress> server : servers.entrySet()) {
            try {
                logins.tryReplicationLogin(server.getValue());
            } catch (SQLException e) {
                String why = "a standby cannot replicate from this server";
                reportRefusal(server.getKey(), user, e, why, report);
                if (Sql.isPasswordRefused(e)) {
                    return;
                }
            }
        }
    }

    private static void reportRefusal(
            String server, String user, SQLException e, String why, CheckReport report) {
        report.problem(
                "cannot connect to %s as user %s: %s".formatted(server, user, Sql.problem(e)),
                why,
                switch (String.valueOf(e.getSQLState())) {
                    case "28P01" ->
                            "correct the password in the configuration, or in PostgreSQL with ALTER ROLE, and check that the role exists";
                    case "28000", "08004", "42501" ->
                            "add an entry to pg_hba.conf (postgresql.pg_hba in the configuration), give the role the attribute LOGIN (and REPLICATION for replication), or correct its password, which PGPASSWORD can also set";
                    case "53300" -> "increase max_connections or max_wal_senders on that server";
                    default -> "check that the server is running and reachable from this host";
                });
    }
}
