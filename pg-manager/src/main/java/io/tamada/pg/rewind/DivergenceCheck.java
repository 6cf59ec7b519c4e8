package io.tamada.pg.rewind;

import io.tamada.ha.model.ControlData;
import io.tamada.ha.model.Finding;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.Timeline;
import io.tamada.ha.model.TimelineHistory;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.model.internal.Errors;
import io.tamada.ha.port.Divergence;
import io.tamada.ha.time.Deadline;
import io.tamada.pg.data.DataStore;
import io.tamada.pg.format.ControlFile;
import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.format.SourceHistory;
import io.tamada.pg.format.WalRecords;
import io.tamada.pg.login.Logins;
import io.tamada.pg.rewind.WalComparison.Local;
import io.tamada.pg.server.PgInstance;
import io.tamada.pg.server.Postmaster;
import io.tamada.pg.server.ServerRole;
import io.tamada.pg.server.ServerStatus;
import io.tamada.pg.sql.DriverSession;
import io.tamada.pg.sql.PersistentSession;
import io.tamada.pg.sql.RemoteSession;
import io.tamada.pg.sql.ServerAddress;
import io.tamada.pg.sql.Sql;
import io.tamada.pg.sql.SqlProbe;
import io.tamada.pg.timeline.LocalWalReplay;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Reads what a [WalComparison] needs from the local data and from a primary.
final class DivergenceCheck {

    private final DataStore store;
    private final PersistentSession sql;
    private final LocalWalReplay ownWal;
    private final Logins logins;
    private final RewindSource source;
    private final ServerRole role;
    private final DataDirectory data;
    private final ControlFile controlFile;
    private final Postmaster postmaster;
    private final WalRecords wal;
    private final ComparisonLogin login;

    DivergenceCheck(
            PgInstance instance,
            DataStore store,
            PersistentSession sql,
            LocalWalReplay ownWal,
            Logins logins,
            RewindSource source,
            ServerRole role) {
        this.store = store;
        this.sql = sql;
        this.ownWal = ownWal;
        this.logins = logins;
        this.source = source;
        this.role = role;
        data = instance.data();
        controlFile = instance.control();
        postmaster = instance.postmaster();
        wal = instance.walRecords();
        login = new ComparisonLogin(source);
    }

    Divergence check(Upstream upstream, Deadline by) throws InterruptedException {
        ServerAddress address = source.address(upstream);
        if (address == null) {
            return new Divergence.Undecided("there is no source to compare with");
        }
        role.comparedWith(upstream);
        Optional<Finding> changing = store.otherWriter();
        if (changing.isPresent()) {
            return new Divergence.Undecided(changing.get().text());
        }
        try {
            // Check this before reading the position, so that the position is final if all WAL is
            // replayed.
            boolean replayed = hasReplayedAll();
            Local local = local(by);
            Divergence found =
                    local == null
                            ? new Divergence.Undecided(
                                    "could not determine the end of the local WAL")
                            : compare(local, replayed, address, by);
            return found instanceof Divergence.Undecided
                            && upstream instanceof Upstream.Remote
                            && anyHostHasAllLocalWal(replayed, address, by)
                    ? new Divergence.None()
                    : found;
        } catch (SQLException e) {
            return new Divergence.Undecided(
                    "could not query the source " + address.urlForm() + ": " + Sql.problem(e));
        }
    }

    /// Whether a server of another site has all WAL of this running standby on the same timeline.
    /// That is evident even if that site has no primary.
    private boolean anyHostHasAllLocalWal(boolean replayed, ServerAddress site, Deadline by)
            throws InterruptedException {
        ControlData own = postmaster.find() != null ? controlFile.ifKnown(by.remaining()) : null;
        if (own == null || !(replayed || hasReplayedOwn(own.latestTimeline()))) {
            return false;
        }
        for (ServerAddress one : site.each()) {
            if (by.hasPassed()) {
                break;
            }
            try (RemoteSession connection = source.quicklyAsReplication(one)) {
                SourceHistory.Identity theirs = SourceHistory.Identity.of(connection);
                String within =
                        "SELECT pg_is_in_recovery() AND pg_last_wal_replay_lsn() <= "
                                + Sql.literal(theirs.position().toString());
                if (theirs.systemId().equals(own.systemId().value())
                        && theirs.timeline().equals(own.latestTimeline())
                        && "t".equals(sql.one(within))) {
                    return true;
                }
            } catch (SQLException e) {
                // Try the next host.
            }
        }
        return false;
    }

    private boolean hasReplayedOwn(Timeline timeline) throws InterruptedException {
        try {
            String position = sql.one("SELECT pg_last_wal_replay_lsn()");
            return position != null && ownWal.isReplayed(timeline, Lsn.parse(position));
        } catch (SQLException e) {
            return false;
        }
    }

    private @Nullable Local local(Deadline by) throws InterruptedException {
        Postmaster.Running running = postmaster.find();
        if (running != null) {
            Local asked = queryRunningServer();
            if (asked != null
                    || ServerStatus.of(running.file(), data.version(), sql).equals("ready")) {
                return asked;
            }
        }
        ControlData control = store.isFilling() ? null : controlFile.ifKnown(by.remaining());
        if (control != null && control.state().wasPrimary() && data.hasBackupLabel()) {
            return new Local(
                    control.timeline(), control.checkpoint(), true, control.systemId().value());
        }
        return control == null ? null : Local.of(control);
    }

    /// Whether the standby has replayed all WAL that it has. PostgreSQL 9.6 does not show this, so
    /// its WAL files are examined instead.
    private boolean hasReplayedAll() {
        try {
            return postmaster.find() != null
                    && data.version().atLeast(100_000)
                    && "t".equals(sql.one("SELECT " + SqlProbe.WAITS_FOR_WAL));
        } catch (SQLException e) {
            return false;
        }
    }

    /// Whether a standby may have WAL past a fork point, or on a timeline that the source has
    /// skipped.
    private boolean mayHaveUnreplayedDivergence(WalComparison comparison, Deadline by)
            throws SQLException, InterruptedException {
        Map<Timeline, Lsn> limits = new LinkedHashMap<>();
        comparison.forks().forEach(fork -> limits.put(fork.parent(), fork.at()));
        for (int number = comparison.local().timeline().value() + 1;
                !limits.isEmpty() && number < comparison.source().timeline().value();
                number++) {
            TimelineHistory own = data.history(Timeline.of(number));
            if (own != null && !own.isEmpty()) {
                limits.putIfAbsent(Timeline.of(number), own.last().at());
            }
        }
        for (Map.Entry<Timeline, Lsn> limit : limits.entrySet()) {
            if (wal.mayContinue(
                    limit.getKey(), limit.getValue(), segmentSize(by), by.remaining())) {
                return true;
            }
        }
        return false;
    }

    private @Nullable Local queryRunningServer() {
        Sql.Target target = logins.local();
        // A replication connection accepts no SQL before PostgreSQL 10. A database replication
        // connection needs no separate line in pg_hba.conf.
        try (Connection replication = Sql.open(target.replicating(Sql.Replication.DATABASE))) {
            boolean standby = "t".equals(sql.one("SELECT pg_is_in_recovery()"));
            // A running primary has written past any divergence point: use its current position as
            // the end.
            String end =
                    sql.one(
                            standby
                                    ? "SELECT pg_last_wal_replay_lsn()"
                                    : "SELECT pg_current_wal_lsn()");
            // Read the timeline after the position: a standby may switch timelines in between, and
            // a position on the new timeline would be past the end of the old one.
            SourceHistory.Identity own = SourceHistory.Identity.of(new DriverSession(replication));
            // The policy must notice a manual promotion before it acts on the divergence.
            boolean unnoticed =
                    !role.wasPrimary() && "f".equals(sql.one("SELECT pg_is_in_recovery()"));
            return end == null || unnoticed
                    ? null
                    : new Local(own.timeline(), Lsn.parse(end), true, own.systemId());
        } catch (SQLException e) {
            return null;
        }
    }

    private Divergence compare(Local local, boolean replayed, ServerAddress address, Deadline by)
            throws SQLException, InterruptedException {
        try (RemoteSession connection = login.open(address)) {
            SourceHistory remote = SourceHistory.read(connection);
            WalComparison comparison =
                    new WalComparison(
                            local,
                            data.history(local.timeline()),
                            new WalComparison.Source(
                                    remote.systemId(),
                                    remote.timeline(),
                                    remote.position(),
                                    remote.history()));
            WalComparison.Start start = comparison.startToCompare();
            boolean differs =
                    start != null
                            && new TimelineStart(local.timeline(), start.from(), start.to())
                                    .differs(data, segmentSize(by), connection);
            Lsn end =
                    comparison.needsEndOfWal()
                            ? wal.endOfLast(local.timeline(), local.position(), by.remaining())
                            : null;
            return comparison.verdict(
                    differs, end, !replayed && mayHaveUnreplayedDivergence(comparison, by));
        } catch (ComparisonLogin.NotPrimaryException e) {
            return new Divergence.Undecided(Errors.text(e));
        }
    }

    private long segmentSize(Deadline by) throws SQLException, InterruptedException {
        ControlFile.ControlFileContent control = controlFile.recent(by.remaining());
        if (control == null) {
            throw new SQLException("could not read the local control file");
        }
        return control.segmentSize();
    }
}
