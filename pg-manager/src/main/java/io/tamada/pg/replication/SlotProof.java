package io.tamada.pg.replication;

import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.SlotFacts;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.port.OrderResult;
import io.tamada.ha.port.PostgresOrder;
import io.tamada.pg.instance.PostgresInstance;
import io.tamada.pg.os.Background;
import io.tamada.pg.os.Job;
import io.tamada.pg.settings.RecoverySettings;
import io.tamada.pg.sql.RemoteSession;
import io.tamada.pg.sql.ServerAddress;
import io.tamada.pg.sql.Sql;
import io.tamada.pg.sql.SqlProbe;
import java.io.IOException;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Verifies that a standby's copies of logical slots would work after its promotion.
///
/// Decoding old changes requires old catalog rows. The primary's own slots retain them, but as
/// those slots advance, vacuum removes rows that a lagging copy still needs. The rows are retained
/// for the copies too once the standby's feedback has reached its physical slot on the primary.
///
/// A copy also needs its [SlotSnapshots], which one made by Patroni or an earlier release may lack,
/// and the same options as the leader's slot.
public final class SlotProof {

    private static final System.Logger LOG = System.getLogger(SlotProof.class.getName());
    private static final Duration OPTIONS_INTERVAL = Duration.ofSeconds(30);

    private static final String ON_PRIMARY =
            "SELECT slot_name::text AS name, slot_type = 'logical' AS logical,"
                    + " catalog_xmin::text AS horizon FROM pg_replication_slots";

    private static final String HERE =
            "SELECT slot_name::text AS name, catalog_xmin::text AS horizon, restart_lsn::text AS restart"
                    + " FROM pg_replication_slots WHERE slot_type = 'logical' AND NOT temporary";

    private final Job options;
    private final Set<String> proven = new HashSet<>();

    /// The unverified slots at the last probe.
    private final Set<String> unproven = new TreeSet<>();

    /// The leader that was queried. Verification restarts with a new leader.
    private @Nullable Upstream leader;

    /// The oldest `catalog_xmin` of the leader's slots when this standby's feedback was first seen.
    private @Nullable Integer horizon;

    public SlotProof(Background background) {
        options = background.job("logical-slot-options");
    }

    /// Returns a standby's slots with the unverified copies marked.
    ///
    /// @param permanent the slots that every member should have
    public synchronized Map<String, SlotFacts> judged(
            Map<String, SlotFacts> slots, Set<String> permanent) {
        Map<String, SlotFacts> result = new HashMap<>(slots);
        result.replaceAll((name, slot) ->
                slot.withUnproven(
                        slot.logical()
                                && !slot.synced()
                                && permanent.contains(name)
                                && !proven.contains(name)));
        unproven.clear();
        result.forEach((name, slot) -> {
            if (slot.unproven()) {
                unproven.add(name);
            }
        });
        return result;
    }

    /// Returns a warning to report after a promotion; null if all copies are verified.
    public synchronized @Nullable String warning() {
        return unproven.isEmpty()
                ? null
                : "logical slots "
                        + unproven
                        + " were copied too recently to be verified: a consumer that cannot "
                        + "resume from its slot must be reinitialized";
    }

    /// Marks slots as newly copied, and thus unverified.
    public synchronized void copied(Collection<String> names) {
        proven.removeAll(names);
    }

    public synchronized OrderResult prove(
            PostgresInstance instance, PostgresOrder.ProveSlots order) {
        if (!order.leader().equals(leader)) {
            leader = order.leader();
            horizon = null;
            proven.clear();
        }
        ServerAddress address = RecoverySettings.address(order.leader(), instance.settings);
        if (address == null) {
            return new OrderResult.Failed("there is no leader to query");
        }
        try (RemoteSession primary = instance.logins.open(instance.logins.asRewind(address))) {
            Integer kept = keptFor(order.feedbackSlot(), primary);
            if (kept != null && horizon != null && !isBefore(kept, horizon)) {
                for (var slot : instance.sql.call(here -> covered(here, kept)).entrySet()) {
                    if (unproven.contains(slot.getKey())
                            && canDecode(instance, primary, slot.getKey(), slot.getValue())) {
                        proven.add(slot.getKey());
                    }
                }
            }
            return OrderResult.DONE;
        } catch (SQLException e) {
            return new OrderResult.Failed("could not compare the logical slots: " + Sql.problem(e));
        } catch (IOException e) {
            return new OrderResult.Failed("could not store the snapshot of a logical slot: " + e);
        }
    }

    /// Fetches the snapshot of a copy that lacks it.
    private static boolean canDecode(
            PostgresInstance instance, RemoteSession primary, String slot, Lsn restart)
            throws IOException, SQLException {
        if (SlotSnapshots.exists(instance.data, restart)) {
            return true;
        }
        SlotSnapshots snapshots = SlotSnapshots.read(primary, slot);
        if (snapshots == null) {
            return false;
        }
        for (Lsn position : snapshots.positions()) {
            if (!hasReceived(instance, position)) {
                return false;
            }
        }
        snapshots.install(instance.data);
        return true;
    }

    static boolean hasReceived(PostgresInstance instance, Lsn position) throws SQLException {
        return "t"
                .equals(
                        instance.sql.one(
                                "SELECT greatest(pg_last_wal_receive_lsn(), pg_last_wal_replay_lsn()) >= "
                                        + Sql.literal(position.toString())));
    }

    /// Has the options of verified copies compared now and then. Returns immediately.
    public synchronized void update(PostgresInstance instance, LocalPostgres seen) {
        ServerAddress address =
                leader == null ? null : RecoverySettings.address(leader, instance.settings);
        if (seen instanceof LocalPostgres.Standby standby
                && standby.isStreaming()
                && standby.server().version() >= 140_000
                && address != null
                && !proven.isEmpty()) {
            Set<String> copies = Set.copyOf(proven);
            int version = standby.server().version();
            options.poll(OPTIONS_INTERVAL, () -> dropOutdated(instance, address, copies, version));
        }
    }

    /// A consumer can turn `two_phase` and `failover` on or off later. The slot is then copied
    /// again.
    private static void dropOutdated(
            PostgresInstance instance, ServerAddress leader, Set<String> copies, int version)
            throws SQLException {
        String options = version >= 170_000 ? "(two_phase, failover)::text" : "two_phase::text";
        List<RemoteSession.Row> rows;
        try (RemoteSession primary = instance.logins.open(instance.logins.asRewind(leader))) {
            rows =
                    primary.rows(
                            "SELECT slot_name, "
                                    + options
                                    + " FROM pg_replication_slots WHERE slot_type = 'logical' AND NOT pg_is_in_recovery()");
        } catch (SQLException e) {
            // The leader may have changed, and other alarms report one that is unreachable.
            return;
        }
        for (RemoteSession.Row row : rows) {
            if (copies.contains(row.text(0))
                    && instance.sql.one(
                                    "SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots WHERE slot_name = %s AND %s <> %s AND NOT active AND pg_is_in_recovery()"
                                            .formatted(
                                                    Sql.literal(row.text(0)),
                                                    options,
                                                    Sql.literal(row.text(1))))
                            != null) {
                LOG.log(
                        System.Logger.Level.INFO,
                        "Dropped replication slot {0}: its options have changed on the leader; the slot will be copied again",
                        row.text(0));
            }
        }
    }

    /// Returns the `catalog_xmin` that the leader retains for this standby; null until feedback has
    /// arrived.
    private @Nullable Integer keptFor(String slot, RemoteSession primary) throws SQLException {
        Integer ours = null;
        Integer oldest = null;
        for (RemoteSession.Row row : primary.rows(ON_PRIMARY)) {
            Integer kept = transaction(row.get(2));
            if (slot.equals(row.get(0))) {
                ours = kept;
            } else if (kept != null
                    && row.text(1).equals("t")
                    && (oldest == null || isBefore(kept, oldest))) {
                oldest = kept;
            }
        }
        if (ours != null && horizon == null) {
            horizon = oldest;
        }
        return ours;
    }

    /// Returns the `restart_lsn` of the local slots that need nothing older than what the leader
    /// retains.
    private static Map<String, Lsn> covered(Connection here, int kept) throws SQLException {
        Map<String, Lsn> names = new HashMap<>();
        try (Statement statement = here.createStatement();
                ResultSet rows = statement.executeQuery(HERE)) {
            while (rows.next()) {
                Integer needed = transaction(rows.getString("horizon"));
                Lsn restart = SqlProbe.lsn(rows, "restart");
                if (needed != null && restart != null && !isBefore(needed, kept)) {
                    names.put(rows.getString("name"), restart);
                }
            }
        }
        return names;
    }

    private static @Nullable Integer transaction(@Nullable String number) {
        return number == null ? null : Integer.parseUnsignedInt(number);
    }

    /// Transaction IDs wrap around at 2^32.
    private static boolean isBefore(int one, int other) {
        return one - other < 0;
    }
}
