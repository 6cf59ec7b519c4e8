package io.tamada.pg.config;

import io.tamada.ha.model.Upstream;
import io.tamada.ha.time.Deadline;
import io.tamada.pg.os.Background;
import io.tamada.pg.os.Job;
import io.tamada.pg.os.JobKind;
import io.tamada.pg.server.PgInstance;
import io.tamada.pg.settings.RecoverySettings;
import io.tamada.pg.settings.ServerSettings;
import io.tamada.pg.source.LoginRehearsal;
import io.tamada.pg.sql.PersistentSession;
import io.tamada.pg.sql.ServerAddress;
import io.tamada.pg.sql.Sql;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Tests new replication credentials before a streaming standby switches to them. The upstream may
/// still refuse them, for example when TLS is required on the standbys first.
///
/// A change of `primary_conninfo` ends the stream. New login settings for the same upstream are
/// therefore installed only after a test login has succeeded, or when the stream has ended anyway.
final class ReplicationLoginChange {
    private static final System.Logger LOG =
            System.getLogger(ReplicationLoginChange.class.getName());
    private static final String CONNINFO = "primary_conninfo";

    /// The parts of the connection string that identify the stream. The other parts are login
    /// settings.
    private static final Pattern IDENTITY =
            Pattern.compile("(?<= )(host|port|application_name)=\\S*");

    private static final Duration POLL = Duration.ofSeconds(1);

    private final PgInstance instance;
    private final PersistentSession sql;
    private final RunningParameters server;
    private final Job job;
    private final Runnable whenReleased;
    private @Nullable Change change;

    /// New login settings that have not been installed yet.
    private final class Change {
        private final String conninfo;
        private final ServerSettings settings;
        private volatile boolean released;
        private Duration delay = Duration.ZERO;
        private Deadline retry = Deadline.after(instance.time(), delay);

        Change(String conninfo, ServerSettings settings) {
            this.conninfo = conninfo;
            this.settings = settings;
        }

        @Nullable Duration step(ServerAddress upstream) {
            if (released) {
                return null;
            }
            if (isStreaming() && (!retry.hasPassed() || isRefused(upstream))) {
                return POLL;
            }
            released = true;
            whenReleased.run();
            return null;
        }

        private boolean isRefused(ServerAddress upstream) {
            try {
                new LoginRehearsal(settings).tryReplicationLogin(upstream);
                return false;
            } catch (SQLException e) {
                // Other errors, such as the lack of a free WAL sender, do not mean that the login
                // is refused.
                if (!LoginRehearsal.isRefusal(e) && !LoginRehearsal.isUnreachable(e)) {
                    return false;
                }
                if (delay.isZero()) {
                    LOG.log(
                            System.Logger.Level.WARNING,
                            "Replication continues with its previous login until {0} accepts the new one: {1}",
                            upstream.urlForm(),
                            Sql.problem(e));
                }
                delay = LoginRehearsal.delayAfter(e, delay);
                retry = Deadline.after(instance.time(), delay);
                return true;
            }
        }
    }

    /// @param whenReleased called when the new login may be installed; it must request a rewrite of
    ///   the files
    ReplicationLoginChange(
            Background background,
            PgInstance instance,
            PersistentSession sql,
            RunningParameters server,
            Runnable whenReleased) {
        this.instance = instance;
        this.sql = sql;
        this.server = server;
        job = background.job(JobKind.TRY_REPLICATION_LOGIN);
        this.whenReleased = whenReleased;
    }

    /// Returns the wanted settings, but with the current `primary_conninfo` while its new login is
    /// held back. Never waits.
    synchronized RecoverySettings usable(
            ServerSettings settings, Upstream upstream, RecoverySettings wanted) {
        String next = wanted.parameters().getOrDefault(CONNINFO, "");
        String present = instance.files().writtenRecoverySetting(CONNINFO);
        ServerAddress address = RecoverySettings.address(upstream, settings);
        // Before PostgreSQL 13, the change waits for a restart anyway.
        if (address == null
                || next.equals(present)
                || !identity(next).equals(identity(present))
                || !instance.data().version().atLeast(130_000)) {
            if (change != null) {
                change.released = true;
                change = null;
            }
            return wanted;
        }
        if (change == null
                || !change.conninfo.equals(next)
                || (!change.released && !change.settings.equals(settings))) {
            Change begun = new Change(next, settings);
            change = begun;
            job.repeat(() -> begun.step(address));
        }
        return change.released ? wanted : wanted.with(CONNINFO, present);
    }

    private static List<String> identity(String conninfo) {
        return IDENTITY.matcher(conninfo).results().map(MatchResult::group).toList();
    }

    /// Whether the standby is streaming. A server that is up but cannot be queried is assumed to be
    /// streaming.
    private boolean isStreaming() {
        try {
            String query = "SELECT count(*) FROM pg_stat_wal_receiver WHERE status = 'streaming'";
            return "1".equals(sql.one(query));
        } catch (SQLException _) {
            return server.isReady();
        }
    }
}
