package io.tamada.pg.replication;

import io.tamada.ha.model.AlarmCode;
import io.tamada.ha.model.Finding;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.SlotFacts;
import io.tamada.ha.model.Timeline;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.port.OrderResult;
import io.tamada.ha.port.PostgresOrder;
import io.tamada.pg.action.Actions;
import io.tamada.pg.login.Logins;
import io.tamada.pg.os.Background;
import io.tamada.pg.os.Job;
import io.tamada.pg.os.JobKind;
import io.tamada.pg.server.PgInstance;
import io.tamada.pg.settings.RecoverySettings;
import io.tamada.pg.sql.PersistentSession;
import io.tamada.pg.sql.RemoteSession;
import io.tamada.pg.sql.ServerAddress;
import io.tamada.pg.sql.Sql;
import io.tamada.pg.sql.SqlProbe;
import java.io.IOException;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Verifies that a standby's copies of logical slots would work after its promotion.
///
/// A copy needs three things: its catalog rows, which [SlotCopyVerification] checks; its
/// [SlotSnapshots], which a copy made by Patroni or an earlier release may lack; and the same
/// options as the leader's slot.
final class SlotCopyCheck {

    private static final Duration RECHECK_INTERVAL = JobKind.LOGICAL_SLOT_COPIES.interval();

    /// An invalidated slot still shows its `catalog_xmin`, but retains nothing.
    private static final String RETAINED =
            "SELECT slot_name::text, slot_type = 'logical', catalog_xmin::text FROM pg_replication_slots WHERE catalog_xmin IS NOT NULL AND NOT ";

    private static final String OF_LOGICAL_SLOTS =
            "SELECT slot_name::text, (%s)::text FROM pg_replication_slots WHERE slot_type = 'logical' AND NOT temporary";

    private final PgInstance instance;
    private final PersistentSession sql;
    private final Logins logins;
    private final Actions actions;
    private final Job rechecks;

    private SlotCopyVerification verification = SlotCopyVerification.NONE;

    /// The physical slot on the leader that received this standby's `hot_standby_feedback` at the
    /// last query.
    private String feedbackSlot = "";

    /// The unverified copies at the last probe.
    private List<String> unverified = List.of();

    /// The copies whose option `failover` differs from that of the leader's slot.
    private final Set<String> failoverMismatches = new HashSet<>();

    private volatile Probed last = new Probed(false, List.of());

    /// @param synchronizes whether PostgreSQL synchronizes the slots itself
    /// @param outdated see [io.tamada.ha.port.PostgresFacts#outdatedSlots]
    private record Probed(boolean synchronizes, List<String> outdated) {}

    SlotCopyCheck(
            Background background,
            PgInstance instance,
            PersistentSession sql,
            Logins logins,
            Actions actions) {
        this.instance = instance;
        this.sql = sql;
        this.logins = logins;
        this.actions = actions;
        rechecks = background.job(JobKind.LOGICAL_SLOT_COPIES);
    }

    /// Records the result of a probe, and finds the outdated copies. Without
    /// `sync_replication_slots`, a copy that PostgreSQL has made can be neither advanced nor
    /// dropped.
    ///
    /// @param permanent the slots that every member should have
    synchronized void recordProbe(SqlProbe.Facts facts, List<String> permanent) {
        boolean synchronizes = facts.slots().synchronizesSlots();
        failoverMismatches.retainAll(facts.standby() ? facts.slots().byName().keySet() : Set.of());
        List<String> outdated =
                !facts.standby() || synchronizes
                        ? List.of()
                        : permanent.stream()
                                .filter(name -> {
                                    SlotFacts slot = facts.slots().byName().get(name);
                                    return slot != null
                                            && (slot.synced() || failoverMismatches.contains(name));
                                })
                                .toList();
        last = new Probed(synchronizes, outdated);
    }

    /// @see io.tamada.ha.port.PostgresFacts#outdatedSlots
    List<String> outdated() {
        return last.outdated();
    }

    /// @see SlotCopyVerification#markUnverified
    synchronized Map<String, SlotFacts> markUnverified(
            Map<String, SlotFacts> slots, Set<String> permanent, @Nullable Timeline timeline) {
        verification = verification.onTimeline(timeline);
        // Forget the differences of unverified copies: on a new leader, the slot's failover option
        // may match again.
        failoverMismatches.retainAll(verification.verified());
        Map<String, SlotFacts> marked = verification.markUnverified(slots, permanent);
        unverified =
                marked.entrySet().stream()
                        .filter(slot -> slot.getValue().unproven())
                        .map(Map.Entry::getKey)
                        .sorted()
                        .toList();
        return marked;
    }

    /// Returns a warning to report after a promotion; empty if all copies are verified.
    synchronized Optional<Finding> warning() {
        return unverified.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        AlarmCode.LOGICAL_SLOT_LOST.finding(
                                "logical slots "
                                        + unverified
                                        + " were copied too recently to be verified",
                                "a consumer that cannot resume from its slot must be reinitialized"));
    }

    synchronized void copied(Collection<String> names) {
        verification = verification.afterCopy(names);
        failoverMismatches.removeAll(names);
    }

    synchronized OrderResult verify(PostgresOrder.ProveSlots order) {
        ServerAddress address = RecoverySettings.address(order.leader(), instance.settings());
        if (address == null) {
            return new OrderResult.Failed("there is no leader to query");
        }
        try (RemoteSession primary = logins.open(logins.asRewind(address))) {
            Integer retainedXmin = queryRetainedXmin(primary, order);
            Map<String, String> needs = ofOwnSlots("catalog_xmin");
            Map<String, String> restarts = ofOwnSlots("restart_lsn");
            for (String name : unverified) {
                String needed = needs.get(name);
                String restart = restarts.get(name);
                if (needed != null
                        && restart != null
                        && verification.covers(retainedXmin, Integer.parseUnsignedInt(needed))
                        && canDecode(primary, name, Lsn.parse(restart))) {
                    verification = verification.withVerified(name);
                }
            }
            return OrderResult.DONE;
        } catch (SQLException e) {
            return new OrderResult.Failed("could not compare the logical slots: " + Sql.problem(e));
        } catch (IOException e) {
            return new OrderResult.Failed("could not store the snapshot of a logical slot: " + e);
        }
    }

    /// Returns the `catalog_xmin` that the leader retains for this standby; null until feedback has
    /// arrived.
    private @Nullable Integer queryRetainedXmin(
            RemoteSession primary, PostgresOrder.ProveSlots order) throws SQLException {
        Integer retainedXmin = null;
        List<Integer> logical = new ArrayList<>();
        for (RemoteSession.Row row : primary.rows(retained())) {
            int xmin = Integer.parseUnsignedInt(row.text(2));
            if (row.text(0).equals(order.feedbackSlot())) {
                retainedXmin = xmin;
            } else if (row.text(1).equals("t")) {
                logical.add(xmin);
            }
        }
        verification = verification.afterLeaderQuery(order.leader(), retainedXmin, logical);
        feedbackSlot = order.feedbackSlot();
        return retainedXmin;
    }

    private String retained() {
        return RETAINED + SqlProbe.invalidated(instance.data().version().number());
    }

    /// Whether a copy has the snapshot that decoding needs. Fetches it from the leader if it is
    /// missing.
    private boolean canDecode(RemoteSession primary, String slot, Lsn restart)
            throws IOException, SQLException {
        if (SlotSnapshots.exists(instance.data(), restart)) {
            return true;
        }
        SlotSnapshots snapshots = SlotSnapshots.read(primary, slot);
        if (snapshots == null) {
            return false;
        }
        for (Lsn position : snapshots.positions()) {
            if (!SlotWal.hasReceived(sql, position)) {
                return false;
            }
        }
        snapshots.install(instance.data());
        return true;
    }

    /// Starts the periodic recheck of verified copies if it is due. Returns immediately.
    synchronized void maintain(LocalPostgres seen) {
        Upstream leader = verification.leader();
        Set<String> verified = verification.verified();
        if (seen instanceof LocalPostgres.Standby standby
                && standby.isStreaming()
                && leader != null
                && !verified.isEmpty()) {
            int version = standby.server().version();
            String feedback = feedbackSlot;
            rechecks.poll(RECHECK_INTERVAL, () -> recheck(leader, feedback, verified, version));
        }
    }

    /// Compares the options of the verified copies with the leader's slots. A copy is dropped if
    /// `two_phase` differs, because it would decode wrongly, or if it prevents PostgreSQL from
    /// synchronizing the slot. With any other difference it still works until it has been copied
    /// again.
    private void recheck(Upstream leader, String feedback, Set<String> verified, int version)
            throws SQLException {
        ServerAddress address = RecoverySettings.address(leader, instance.settings());
        if (address == null) {
            return;
        }
        String failover = version >= 170_000 ? "failover" : "false";
        String essential =
                last.synchronizes()
                        ? "two_phase, failover"
                        : version >= 140_000 ? "two_phase" : "false";
        Map<String, String> own = ofOwnSlots(essential);
        Map<String, String> ownFailover = ofOwnSlots(failover);
        Map<String, String> leaders;
        Map<String, String> leadersFailover;
        try (RemoteSession primary = logins.open(logins.asRewind(address))) {
            leaders = ofLeadersSlots(primary, essential);
            leadersFailover = ofLeadersSlots(primary, failover);
            if (!leaders.isEmpty()
                    && primary.rows(retained()).stream()
                            .noneMatch(row -> row.text(0).equals(feedback))) {
                feedbackLapsed(leader);
            }
        } catch (SQLException _) {
            // The leader may have changed, and other alarms report one that is unreachable.
            return;
        }
        for (SlotStep.Drop drop : SlotChanges.ofOutdatedCopies(verified, own, leaders)) {
            ReplicationSlots.dropCopy(actions, sql::one, drop);
        }
        recordFailoverMismatches(SlotChanges.differing(verified, ownFailover, leadersFailover));
    }

    /// Records the copies whose `failover` option differs. Skips a slot that was copied again since
    /// the comparison, and so is no longer verified.
    private synchronized void recordFailoverMismatches(List<String> names) {
        failoverMismatches.clear();
        names.stream().filter(verification.verified()::contains).forEach(failoverMismatches::add);
    }

    private static Map<String, String> ofLeadersSlots(RemoteSession primary, String columns)
            throws SQLException {
        Map<String, String> values = new HashMap<>();
        primary.rows(OF_LOGICAL_SLOTS.formatted(columns) + " AND NOT pg_is_in_recovery()")
                .forEach(row -> values.put(row.text(0), row.text(1)));
        return values;
    }

    private synchronized void feedbackLapsed(Upstream leader) {
        if (leader.equals(verification.leader())) {
            verification = verification.afterLeaderQuery(leader, null, List.of());
        }
    }

    /// Returns the given columns of this server's logical slots as one text per slot, by slot name.
    private Map<String, String> ofOwnSlots(String columns) throws SQLException {
        return sql.call(session -> {
            Map<String, String> values = new HashMap<>();
            try (Statement statement = session.createStatement();
                    ResultSet rows = statement.executeQuery(OF_LOGICAL_SLOTS.formatted(columns))) {
                while (rows.next()) {
                    values.put(rows.getString(1), rows.getString(2));
                }
            }
            return values;
        });
    }
}
