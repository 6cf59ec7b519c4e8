package io.tamada.pg.slot;

import io.tamada.ha.model.SlotFacts;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.port.OrderResult;
import io.tamada.ha.port.PostgresOrder;
import io.tamada.pg.server.PostgresInstance;
import io.tamada.pg.server.RemoteLogin;
import io.tamada.pg.server.SourceCheck;
import io.tamada.pg.settings.RecoverySettings;
import io.tamada.pg.sql.RemoteSession;
import io.tamada.pg.sql.ServerAddress;
import io.tamada.pg.sql.Sql;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Verifies that a standby's copies of logical slots would work after its promotion.
///
/// Decoding old changes requires old catalog rows. The primary's own slots retain them, but as
/// those slots advance, vacuum removes rows that a lagging copy still needs. The rows are retained
/// for the copies too once the standby's feedback has reached its physical slot on the primary.
public final class SlotProof {

    private static final String ON_PRIMARY =
            "SELECT slot_name::text AS name, slot_type = 'logical' AS logical,"
                    + " catalog_xmin::text AS horizon FROM pg_replication_slots";

    private static final String HERE =
            "SELECT slot_name::text AS name, catalog_xmin::text AS horizon"
                    + " FROM pg_replication_slots WHERE slot_type = 'logical' AND NOT temporary";

    private final Set<String> proven = new HashSet<>();

    /// The unverified slots at the last probe.
    private final Set<String> unproven = new TreeSet<>();

    /// The leader that was queried. Verification restarts with a new leader.
    private @Nullable Upstream leader;

    /// The oldest `catalog_xmin` of the leader's slots when this standby's feedback was first seen.
    private @Nullable Integer horizon;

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
        try (RemoteSession primary =
                RemoteLogin.open(instance, SourceCheck.target(instance, address))) {
            Integer kept = keptFor(order.feedbackSlot(), primary);
            if (kept != null && horizon != null && !isBefore(kept, horizon)) {
                proven.addAll(instance.sql.call(here -> covered(here, kept)));
            }
            return OrderResult.DONE;
        } catch (SQLException e) {
            return new OrderResult.Failed("could not compare the logical slots: " + Sql.problem(e));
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

    /// Returns the local slots that need nothing older than what the leader retains.
    private static Set<String> covered(Connection here, int kept) throws SQLException {
        Set<String> names = new HashSet<>();
        try (Statement statement = here.createStatement();
                ResultSet rows = statement.executeQuery(HERE)) {
            while (rows.next()) {
                Integer needed = transaction(rows.getString("horizon"));
                if (needed != null && !isBefore(needed, kept)) {
                    names.add(rows.getString("name"));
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
