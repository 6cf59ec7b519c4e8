package io.tamada.pg.health;

import io.tamada.ha.model.ControlData;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.time.Deadline;
import io.tamada.io.file.DurableFiles;
import io.tamada.io.file.InputReader;
import io.tamada.pg.format.BackupLabel;
import io.tamada.pg.format.SourceHistory;
import io.tamada.pg.internal.SideFile;
import io.tamada.pg.login.Logins;
import io.tamada.pg.server.PgInstance;
import io.tamada.pg.settings.RecoverySettings;
import io.tamada.pg.source.SourceCheck;
import io.tamada.pg.sql.ConnInfo;
import io.tamada.pg.sql.RemoteSession;
import io.tamada.pg.sql.ServerAddress;
import io.tamada.pg.sql.Sql;
import java.io.IOException;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Remembers the server from which this member's standby streamed before the agent started. With an
/// empty DCS and no record of the cluster, it is the only way to find the primary.
///
/// A start without a leader erases `primary_conninfo`, so the address is kept in a file of three
/// lines: the scope, the member's name and the address. A restored backup, and a copy that runs
/// under another scope or name, have no such upstream.
public final class LastUpstream {

    private static final System.Logger LOG = System.getLogger(LastUpstream.class.getName());

    private final PgInstance instance;
    private final Logins logins;
    private final SourceCheck sources;
    private boolean read;
    private volatile @Nullable Upstream upstream;

    public LastUpstream(PgInstance instance, Logins logins, SourceCheck sources) {
        this.instance = instance;
        this.logins = logins;
        this.sources = sources;
    }

    public @Nullable Upstream current() {
        return upstream;
    }

    /// Reads the upstream the first time that the data directory has data, before the agent writes
    /// its configuration.
    public void readOnce() {
        if (read || !instance.data().hasData()) {
            return;
        }
        read = true;
        Path file = SideFile.LAST_UPSTREAM.of(instance.data().root());
        boolean standby =
                instance.data().hasStandbySignal()
                        && !BackupLabel.isRestoredByUser(instance.data());
        List<String> lines = standby ? configured() : List.of();
        try {
            if (!lines.isEmpty()) {
                DurableFiles.write(
                        file,
                        String.join("\n", lines) + "\n",
                        DurableFiles.permissionsIn(instance.data().root()));
            } else if (!standby) {
                // The server has been promoted since, or is a restored backup that may begin a new
                // cluster.
                Files.deleteIfExists(file);
            } else if (Files.exists(file)) {
                lines = InputReader.stored(file).lines().toList();
            }
        } catch (IOException e) {
            LOG.log(System.Logger.Level.WARNING, "Could not use {0}: {1}", file, e.toString());
        }
        boolean own =
                lines.size() == 3
                        && lines.get(0).equals(instance.settings().scope)
                        && lines.get(1).equals(instance.settings().name.value())
                        && ServerAddress.ofUrl(url(lines.get(2))) != null;
        upstream = own ? new Upstream.Member(MemberName.of(lines.get(2)), url(lines.get(2))) : null;
    }

    private static String url(String address) {
        return "postgres://" + address;
    }

    /// Returns the lines for the upstream that this agent or Patroni has configured; empty for
    /// none.
    private List<String> configured() {
        String conninfo =
                Objects.requireNonNullElse(
                        instance.files().writtenByAnyAgent("primary_conninfo"),
                        instance.files().recoverySetting("primary_conninfo"));
        String scope = instance.files().writtenByAnyAgent("cluster_name");
        String name = ConnInfo.value(conninfo, "application_name");
        String host = ConnInfo.value(conninfo, "host");
        String port = ConnInfo.value(conninfo, "port");
        return scope == null || name == null || host == null || port == null
                ? List.of()
                : List.of(scope, name, new ServerAddress(host, port).urlForm());
    }

    /// See [io.tamada.ha.port.PostgresControl#isInService].
    public boolean isInService(Upstream source, Deadline by) throws InterruptedException {
        ServerAddress address = RecoverySettings.address(source, instance.settings());
        if (address == null) {
            return false;
        }
        Sql.Target target = logins.replication(address).withTimeout(by.remaining());
        try (RemoteSession session = logins.open(target)) {
            ControlData own = instance.control().ifKnown(by.remaining());
            return (own == null
                            || own.systemId()
                                    .value()
                                    .equals(SourceHistory.Identity.of(session).systemId()))
                    && (sources.refusal(address, session).isEmpty() || receivesWal(address, by));
        } catch (SQLException e) {
            // If the server has no pg_hba.conf rule for this host, this host is not its member. A
            // server that has no free connection, is starting or rejects the password may well be
            // the primary.
            return !Sql.isUnanswered(e)
                    && !(e.getCause() instanceof UnknownHostException)
                    && !"28000".equals(e.getSQLState());
        }
    }

    /// Whether the server has a WAL receiver. Returns true if that is unknown: the query needs a
    /// role that may run SQL, and Patroni requires no such login between standbys.
    private boolean receivesWal(ServerAddress address, Deadline by) {
        Sql.Target target = logins.asRewind(address).withTimeout(by.remaining());
        try (RemoteSession session = logins.open(target)) {
            return !"0".equals(session.one("SELECT count(*) FROM pg_stat_wal_receiver"));
        } catch (SQLException e) {
            return true;
        }
    }
}
