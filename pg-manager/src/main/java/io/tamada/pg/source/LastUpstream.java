package io.tamada.pg.source;

import io.tamada.ha.model.ControlData;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.storage.DurableFiles;
import io.tamada.ha.time.Deadline;
import io.tamada.pg.format.SourceHistory;
import io.tamada.pg.instance.PostgresInstance;
import io.tamada.pg.internal.SideFile;
import io.tamada.pg.settings.RecoverySettings;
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

/// The server that this member's standby streamed from before the agent started. With an empty DCS
/// it is the only trace of the cluster's primary.
///
/// A start without a leader erases `primary_conninfo`, so its address is kept in a file of three
/// lines: the scope, the member's name and the address. A copy that runs under another scope or
/// name was made on purpose, and has no such upstream.
public final class LastUpstream {

    private static final System.Logger LOG = System.getLogger(LastUpstream.class.getName());

    private boolean read;
    private volatile @Nullable Upstream upstream;

    public @Nullable Upstream current() {
        return upstream;
    }

    /// Reads the data directory when it first has data, before the agent writes its configuration.
    public void readOnce(PostgresInstance instance) {
        if (read || !instance.data.hasData()) {
            return;
        }
        read = true;
        Path file = SideFile.LAST_UPSTREAM.of(instance.data.root());
        List<String> lines = configured(instance);
        try {
            if (!lines.isEmpty()) {
                DurableFiles.write(
                        file,
                        String.join("\n", lines) + "\n",
                        DurableFiles.permissionsIn(instance.data.root()));
            } else if (Files.exists(file)) {
                lines = Files.readAllLines(file);
            }
        } catch (IOException e) {
            LOG.log(System.Logger.Level.WARNING, "Could not use {0}: {1}", file, e.toString());
        }
        boolean own =
                lines.size() == 3
                        && lines.get(0).equals(instance.settings.scope)
                        && lines.get(1).equals(instance.settings.name.value())
                        && ServerAddress.ofUrl(url(lines.get(2))) != null;
        upstream = own ? new Upstream.Member(MemberName.of(lines.get(2)), url(lines.get(2))) : null;
    }

    private static String url(String address) {
        return "postgres://" + address;
    }

    /// Returns the lines for the upstream that this agent or Patroni has configured; empty for
    /// none.
    private static List<String> configured(PostgresInstance instance) {
        String conninfo =
                Objects.requireNonNullElse(
                        instance.files.writtenByAnyAgent("primary_conninfo"),
                        instance.files.recoverySetting("primary_conninfo"));
        String scope = instance.files.writtenByAnyAgent("cluster_name");
        String name = ConnInfo.value(conninfo, "application_name");
        String host = ConnInfo.value(conninfo, "host");
        String port = ConnInfo.value(conninfo, "port");
        return scope == null
                        || name == null
                        || host == null
                        || port == null
                        || !instance.data.hasStandbySignal()
                ? List.of()
                : List.of(scope, name, new ServerAddress(host, port).urlForm());
    }

    /// See [io.tamada.ha.port.PostgresControl#isInService].
    public static boolean isInService(PostgresInstance instance, Upstream source, Deadline by)
            throws InterruptedException {
        ServerAddress address = RecoverySettings.address(source, instance.settings);
        if (address == null) {
            return false;
        }
        Sql.Target target = instance.logins.replication(address).withTimeout(by.remaining());
        try (RemoteSession session = instance.logins.open(target)) {
            ControlData own = instance.control.ifKnown(by.remaining());
            return (own == null
                            || own.systemId()
                                    .value()
                                    .equals(SourceHistory.Identity.of(session).systemId()))
                    && (instance.sources.refusal(address, session) == null
                            || receivesWal(instance, address, by));
        } catch (SQLException e) {
            // A server without an access rule for this host does not have it as a member. One that
            // is full, is starting or wants another password may well be the primary.
            return !Sql.isUnanswered(e)
                    && !(e.getCause() instanceof UnknownHostException)
                    && !"28000".equals(e.getSQLState());
        }
    }

    /// Only a role that may run SQL can tell, and Patroni needs no such login between standbys.
    private static boolean receivesWal(
            PostgresInstance instance, ServerAddress address, Deadline by) {
        Sql.Target target = instance.logins.asRewind(address).withTimeout(by.remaining());
        try (RemoteSession session = instance.logins.open(target)) {
            return !"0".equals(session.one("SELECT count(*) FROM pg_stat_wal_receiver"));
        } catch (SQLException e) {
            return true;
        }
    }
}
