package io.tamada.pg.slot;

import io.tamada.ha.model.SlotFacts;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.port.OrderResult;
import io.tamada.ha.port.PostgresOrder;
import io.tamada.pg.bootstrap.SourceCheck;
import io.tamada.pg.config.RecoverySettings;
import io.tamada.pg.server.PostgresInstance;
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

/// Whether a standby's copies of logical slots would work after its promotion.
///
/// Decoding old changes takes old rows of the catalogue. The primary's own slots keep them there;
/// but as these go on, vacuum removes rows that a copy, which lags behind, still needs. From when
/// the standby's feedback has arrived in its physical slot on the primary they are kept for the
/// copies, too.
public final class SlotProof {

    private static final String ON_PRIMARY =
            "SELECT slot_name::text AS name, slot_type = 'logical' AS logical,"
                    + " catalog_xmin::text AS horizon FROM pg_replication_slots";

    private static final String HERE =
            "SELECT slot_name::text AS name, catalog_xmin::text AS horizon"
                    + " FROM pg_replication_slots WHERE slot_type = 'logical' AND NOT temporary";

    private final Set<String> proven = new HashSet<>();

    /// Those that were here at the last look.
    private final Set<String> unproven = new TreeSet<>();

    /// Who was asked; a new leader has to be asked anew.
    private @Nullable Upstream leader;

    /// What the leader had kept for its own slots when our feedback was first seen there.
    private @Nullable Integer horizon;

    /// The same slots of a standby, with those copies marked that nothing is proven about.
    ///
    /// @param permanent the slots that every member is to have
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

    /// What to tell after a promotion; null when every copy is as good as the slot that it was made
    /// from.
    public synchronized @Nullable String warning() {
        return unproven.isEmpty()
                ? null
                : "logical slots "
                        + unproven
                        + " had only just been copied: a reader that can't go on from one of them"
                        + " has to begin anew";
    }

    /// They were copied anew.
    public synchronized void copied(Collection<String> names) {
        proven.removeAll(names);
    }

    public synchronized OrderResult prove(PostgresInstance site, PostgresOrder.ProveSlots order) {
        if (!order.leader().equals(leader)) {
            leader = order.leader();
            horizon = null;
            proven.clear();
        }
        ServerAddress address = RecoverySettings.address(order.leader(), site.settings);
        if (address == null) {
            return new OrderResult.Failed("there is no leader to ask");
        }
        try (Connection primary = Sql.open(SourceCheck.target(site, address))) {
            Integer kept = keptFor(order.feedbackSlot(), primary);
            if (kept != null && horizon != null && !isBefore(kept, horizon)) {
                proven.addAll(site.sql.call(here -> covered(here, kept)));
            }
            return OrderResult.DONE;
        } catch (SQLException e) {
            return new OrderResult.Failed("logical slots can't be compared: " + Sql.problem(e));
        }
    }

    /// What the leader keeps for this standby; null while no feedback has arrived.
    private @Nullable Integer keptFor(String slot, Connection primary) throws SQLException {
        Integer ours = null;
        Integer oldest = null;
        try (Statement statement = primary.createStatement();
                ResultSet rows = statement.executeQuery(ON_PRIMARY)) {
            while (rows.next()) {
                Integer kept = transaction(rows.getString("horizon"));
                if (slot.equals(rows.getString("name"))) {
                    ours = kept;
                } else if (kept != null
                        && rows.getBoolean("logical")
                        && (oldest == null || isBefore(kept, oldest))) {
                    oldest = kept;
                }
            }
        }
        if (ours != null && horizon == null) {
            horizon = oldest;
        }
        return ours;
    }

    /// The local slots that need nothing older than what the leader keeps.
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

    /// Transaction numbers go round in a circle of 2^32.
    private static boolean isBefore(int one, int other) {
        return one - other < 0;
    }
}
