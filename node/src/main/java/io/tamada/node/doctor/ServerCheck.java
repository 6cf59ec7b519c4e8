package io.tamada.node.doctor;

import io.tamada.configuration.HostPort;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.Values;
import java.io.IOException;
import java.nio.file.Files;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Servers that run: whether the configured users get in and may do what they have to.
final class ServerCheck implements Check {

    private static final String NAME = "server";

    /// Where `postmaster.pid` has the socket directory, counted from 0.
    private static final int SOCKET_LINE = 4;

    @Override
    public List<Diagnosis> examine(DiagnosticContext patient) {
        List<Diagnosis> found = new ArrayList<>();
        Server own = patient.serverRuns() ? own(patient) : null;
        if (own != null) {
            superuser(patient, own, found);
        }
        var view = patient.view();
        MemberStatus leader = view == null ? null : view.leaderMember();
        if (leader != null && !leader.name().equals(patient.local().name())) {
            Server server = Server.of(leader.connUrl());
            if (server != null) {
                stream(patient, server, "the leader " + leader.name(), found);
            }
        }
        return found;
    }

    /// Where the agent itself calls its server.
    static @Nullable Server own(DiagnosticContext patient) {
        return address(patient, "listen")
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

    /// Where the other members call it.
    private static Server published(DiagnosticContext patient, Server own) {
        return address(patient, "connect_address")
                .map(address -> new Server(address.hosts().getFirst(), address.port()))
                .orElse(own);
    }

    private static Optional<HostPort> address(DiagnosticContext patient, String setting) {
        String text = patient.text("postgresql", setting);
        return text == null ? Optional.empty() : HostPort.parse(text, 5432);
    }

    /// The running server's socket if the agent uses it, else `own`.
    private static Server forSuperuser(DiagnosticContext patient, Server own) {
        if (!Values.bool(patient.postgresql().at("use_unix_socket")).orElse(false)) {
            return own;
        }
        try {
            List<String> lines = Files.readAllLines(patient.dataDir().resolve("postmaster.pid"));
            String directory = lines.size() > SOCKET_LINE ? lines.get(SOCKET_LINE) : "";
            return directory.startsWith("/") ? new Server(directory, own.port()) : own;
        } catch (IOException e) {
            return own;
        }
    }

    private static void superuser(DiagnosticContext patient, Server own, List<Diagnosis> found) {
        Server local = forSuperuser(patient, own);
        try (Connection connection = local.connect(patient, "superuser");
                Statement statement = connection.createStatement()) {
            if (!"on".equals(one(statement, "SHOW is_superuser"))) {
                found.add(
                        Diagnosis.problem(
                                NAME,
                                "user " + patient.user("superuser") + " is no superuser",
                                "the agent can't promote, read files for pg_rewind or change settings",
                                "ALTER ROLE " + patient.user("superuser") + " SUPERUSER"));
                return;
            }
            replicationRole(patient, statement, own, found);
            hbaFile(statement, found);
            streaming(patient, statement, found);
            rewindable(patient, statement, found);
        } catch (SQLException e) {
            found.add(
                    refused(
                            "PostgreSQL at " + local,
                            patient.user("superuser"),
                            e,
                            "the agent can't see or steer its own server"));
        }
    }

    private static Diagnosis refused(String whom, String user, SQLException e, String why) {
        String state = String.valueOf(e.getSQLState());
        String told = String.valueOf(e.getMessage()).replaceAll("\\s+", " ").strip();
        return Diagnosis.problem(
                NAME,
                whom + " doesn't let user " + user + " in: " + told,
                why,
                switch (state) {
                    case "28P01" ->
                            "correct the password in the configuration, or in PostgreSQL (ALTER ROLE "
                                    + user
                                    + " PASSWORD ...)";
                    case "28000" ->
                            "add a line to pg_hba (postgresql.pg_hba in the configuration), or give the role"
                                    + " LOGIN";
                    case "53300" -> "raise max_connections or max_wal_senders there";
                    default -> "see that it runs and can be reached from here";
                });
    }

    private static void replicationRole(
            DiagnosticContext patient, Statement statement, Server own, List<Diagnosis> found)
            throws SQLException {
        String user = patient.user("replication");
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
                            "there is no role " + user,
                            "standbys log in with it, and can't follow without",
                            "CREATE ROLE " + user + " LOGIN REPLICATION PASSWORD '...'"));
        } else if (may.equals("no")) {
            found.add(
                    Diagnosis.problem(
                            NAME,
                            "role " + user + " may not replicate",
                            "standbys log in with it, and can't follow without",
                            "ALTER ROLE " + user + " REPLICATION"));
        } else {
            Server published = published(patient, own);
            stream(patient, published, "PostgreSQL at " + published, found);
        }
    }

    private static void stream(
            DiagnosticContext patient, Server server, String name, List<Diagnosis> found) {
        try (Connection connection = server.replicate(patient);
                Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery("IDENTIFY_SYSTEM")) {
            row.next();
        } catch (SQLException e) {
            found.add(
                    refused(
                            name,
                            patient.user("replication") + " (to stream)",
                            e,
                            "a standby can't follow it"));
        }
    }

    private static void streaming(
            DiagnosticContext patient, Statement statement, List<Diagnosis> found)
            throws SQLException {
        var view = patient.view();
        MemberStatus leader = view == null ? null : view.leaderMember();
        if (leader == null
                || leader.name().equals(patient.local().name())
                || Values.bool(patient.local().document().at("tags", "nostream")).orElse(false)) {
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
                            "see PostgreSQL's log and primary_conninfo; a standby that replays from the archive streams when it has caught up"));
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
                            "PostgreSQL keeps the old lines, and doesn't start with these",
                            "correct the line there, or in postgresql.pg_hba"));
        }
    }

    private static void rewindable(
            DiagnosticContext patient, Statement statement, List<Diagnosis> found)
            throws SQLException {
        boolean wanted = Values.bool(patient.postgresql().at("use_pg_rewind")).orElse(false);
        if (wanted && "off".equals(one(statement, "SHOW full_page_writes"))) {
            found.add(
                    Diagnosis.warning(
                            "rewind",
                            "full_page_writes is off",
                            "pg_rewind refuses a source like that, and a crash may damage the data",
                            "switch it on"));
        }
    }

    private static @Nullable String one(Statement statement, String query) throws SQLException {
        try (ResultSet row = statement.executeQuery(query)) {
            return row.next() ? row.getString(1) : null;
        }
    }
}
