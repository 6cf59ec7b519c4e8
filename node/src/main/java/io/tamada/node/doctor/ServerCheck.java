package io.tamada.node.doctor;

import io.tamada.configuration.HostPort;
import io.tamada.dcs.identity.HostNames;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.internal.Values;
import io.tamada.ha.settings.PostgresKeys;
import io.tamada.pg.format.PostmasterFile;
import io.tamada.pg.source.LoginRehearsal;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Checks that the configured users can connect to the running servers and have the required
/// privileges.
final class ServerCheck implements Check {

    private static final String NAME = "server";

    @Override
    public List<Diagnosis> examine(DiagnosticContext context) {
        List<Diagnosis> found = new ArrayList<>();
        Server own = context.serverRuns() ? own(context) : null;
        if (own != null) {
            superuser(context, own, found);
        }
        var view = context.view();
        MemberStatus leader = view == null ? null : view.leaderMember();
        if (leader != null && !leader.name().equals(context.local().name())) {
            Server server = Server.of(leader.connUrl());
            if (server != null) {
                stream(context, server, "the leader " + leader.name(), found);
            }
        }
        return found;
    }

    /// Returns the address that the agent uses for its own server.
    static @Nullable Server own(DiagnosticContext context) {
        return address(context, "listen")
                .map(address ->
                        new Server(
                                address.isWildcard()
                                                || address.hosts().contains("localhost")
                                                || address.hosts().contains("127.0.0.1")
                                        ? "localhost"
                                        : address.hosts().getFirst(),
                                address.port()))
                .orElse(null);
    }

    /// Returns the address that the other members use for this server.
    private static Server published(DiagnosticContext context, Server own) {
        return address(context, "connect_address")
                .map(address -> new Server(address.hosts().getFirst(), address.port()))
                .orElse(own);
    }

    private static Optional<HostPort> address(DiagnosticContext context, String setting) {
        String text = context.text("postgresql", setting);
        return text == null ? Optional.empty() : HostPort.parse(text, 5432);
    }

    /// The running server's socket if the agent uses it, else `own`.
    private static Server forSuperuser(DiagnosticContext context, Server own) {
        if (!AccessCheck.agentUsesSocket(context)) {
            return own;
        }
        PostmasterFile file = PostmasterFile.read(context.dataDir());
        return file != null && file.socketDirectory().startsWith("/")
                ? new Server(file.socketDirectory(), own.port())
                : own;
    }

    private static void superuser(DiagnosticContext context, Server own, List<Diagnosis> found) {
        Server local = forSuperuser(context, own);
        try (Connection connection = local.connect(context);
                Statement statement = connection.createStatement()) {
            if (!"on".equals(one(statement, "SHOW is_superuser"))) {
                found.add(
                        Diagnosis.problem(
                                NAME,
                                "user " + context.user("superuser") + " is not a superuser",
                                "the agent cannot promote the server, read files for pg_rewind or change settings",
                                "ALTER ROLE " + context.user("superuser") + " SUPERUSER"));
                return;
            }
            replicationRole(context, statement, own, found);
            hbaFile(statement, found);
            streaming(context, statement, found);
            rewindable(context, statement, found);
        } catch (SQLException e) {
            found.add(
                    onlyLibpqConnects(context, local, e)
                            ? unsupported(local, e)
                            : refused(
                                    "PostgreSQL at " + local,
                                    context.user("superuser"),
                                    e,
                                    "the agent cannot monitor or manage its server"));
        }
    }

    private static boolean onlyLibpqConnects(
            DiagnosticContext context, Server server, SQLException e) {
        try {
            return !LoginRehearsal.isTimeout(e)
                    && context.logins().libpqAdmitsSuperuser(server.host(), server.port());
        } catch (SQLException _) {
            return false;
        }
    }

    private static Diagnosis unsupported(Server server, SQLException e) {
        return Diagnosis.problem(
                NAME,
                "psql can log in to PostgreSQL at "
                        + server
                        + ", but the agent's JDBC driver cannot: "
                        + LoginRehearsal.text(e),
                "the agent cannot monitor or manage its server, although Patroni can",
                "set postgresql.use_unix_socket with a local peer entry in pg_hba, or put a password or a PEM key into postgresql.authentication.superuser");
    }

    private static Diagnosis refused(String server, String user, SQLException e, String why) {
        String state = String.valueOf(e.getSQLState());
        String message = LoginRehearsal.text(e);
        return Diagnosis.problem(
                NAME,
                "cannot connect to " + server + " as user " + user + ": " + message,
                why,
                switch (state) {
                    case "28P01" ->
                            "correct the password in the configuration, or in PostgreSQL (ALTER ROLE "
                                    + user
                                    + " PASSWORD ...)";
                    case "28000", "08004" ->
                            "add an entry to pg_hba.conf (postgresql.pg_hba in the configuration), or grant LOGIN to the role";
                    case "53300" -> "increase max_connections or max_wal_senders on that server";
                    default -> "check that the server is running and reachable from this host";
                });
    }

    private static void replicationRole(
            DiagnosticContext context, Statement statement, Server own, List<Diagnosis> found)
            throws SQLException {
        String user = context.user("replication");
        String may =
                one(
                        statement,
                        "SELECT CASE WHEN rolreplication OR rolsuper THEN 'yes' ELSE 'no' END FROM pg_roles"
                                + " WHERE rolname = '"
                                + user.replace("'", "''")
                                + "'");
        if (may == null) {
            found.add(
                    Diagnosis.problem(
                            NAME,
                            "role " + user + " does not exist",
                            "standbys connect as this role, and cannot replicate without it",
                            "CREATE ROLE " + user + " LOGIN REPLICATION PASSWORD '...'"));
        } else if (may.equals("no")) {
            found.add(
                    Diagnosis.problem(
                            NAME,
                            "role " + user + " does not have the REPLICATION attribute",
                            "standbys connect as this role, and cannot replicate without the attribute",
                            "ALTER ROLE " + user + " REPLICATION"));
        } else {
            Server published = published(context, own);
            // A login through the loopback address of the name is not what a standby makes.
            if (HostNames.hiddenLoopback(published.host()).isEmpty()
                    || HostNames.isSingleHost(published.host(), context.otherHosts())) {
                stream(context, published, "PostgreSQL at " + published, found);
            }
        }
    }

    private static void stream(
            DiagnosticContext context, Server server, String name, List<Diagnosis> found) {
        try {
            server.replicate(context);
        } catch (SQLException e) {
            found.add(
                    refused(
                            name,
                            context.user("replication") + " (for replication)",
                            e,
                            "a standby cannot replicate from this server"));
        }
    }

    private static void streaming(
            DiagnosticContext context, Statement statement, List<Diagnosis> found)
            throws SQLException {
        var view = context.view();
        MemberStatus leader = view == null ? null : view.leaderMember();
        if (leader == null
                || leader.name().equals(context.local().name())
                || Values.bool(context.local().document().at("tags", "nostream")).orElse(false)) {
            return;
        }
        if (one(
                        statement,
                        "SELECT 1 WHERE pg_is_in_recovery() AND NOT EXISTS (SELECT FROM pg_stat_wal_receiver WHERE status = 'streaming')")
                != null) {
            found.add(
                    Diagnosis.warning(
                            NAME,
                            "this standby is not streaming, although "
                                    + leader.name()
                                    + " is the leader",
                            "it falls behind, and a failover to it would lose transactions",
                            "check the PostgreSQL log and primary_conninfo; a standby that replays from the archive starts streaming when it has caught up"));
        }
    }

    private static void hbaFile(Statement statement, List<Diagnosis> found) throws SQLException {
        String wrong =
                one(
                        statement,
                        "SELECT 'line ' || line_number || ': ' || error FROM pg_hba_file_rules"
                                + " WHERE error IS NOT NULL ORDER BY line_number LIMIT 1");
        if (wrong != null) {
            found.add(
                    Diagnosis.problem(
                            "pg_hba",
                            "the server's pg_hba.conf, " + wrong,
                            "PostgreSQL keeps its previous rules, and does not start with this file",
                            "correct the line in that file, or in postgresql.pg_hba"));
        }
    }

    private static void rewindable(
            DiagnosticContext context, Statement statement, List<Diagnosis> found)
            throws SQLException {
        boolean wanted = context.isOn(PostgresKeys.USE_PG_REWIND);
        if (wanted && "off".equals(one(statement, "SHOW full_page_writes"))) {
            found.add(
                    Diagnosis.warning(
                            "rewind",
                            "full_page_writes is off",
                            "pg_rewind requires it on the source server, and a crash can corrupt the data",
                            "set full_page_writes to on"));
        }
    }

    private static @Nullable String one(Statement statement, String query) throws SQLException {
        try (ResultSet row = statement.executeQuery(query)) {
            return row.next() ? row.getString(1) : null;
        }
    }
}
