package io.tamada.pg.slot;

import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.SlotDefinition;
import io.tamada.ha.model.SlotFacts;
import io.tamada.ha.port.OrderResult;
import io.tamada.ha.port.SlotPlan;
import io.tamada.ha.time.Deadline;
import io.tamada.pg.health.SqlProbe;
import io.tamada.pg.server.PostgresInstance;
import io.tamada.pg.sql.OldNames;
import io.tamada.pg.sql.Sql;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Reconciles the replication slots with a plan, one slot at a time. A failure of one slot does not
/// affect the others.
public final class ReplicationSlots {

    private static final System.Logger LOG = System.getLogger(ReplicationSlots.class.getName());
    private static final int CAN_ADVANCE = 110_000;
    private static final String WAL_IS_GONE = "58P01";

    /// @param by the deadline; remaining work is left to a later call
    public OrderResult sync(PostgresInstance instance, SlotPlan plan, Deadline by)
            throws InterruptedException {
        try {
            return new Pass(instance, plan, by).run();
        } catch (SQLException e) {
            return new OrderResult.Failed(
                    "could not read the replication slots: " + Sql.problem(e));
        }
    }

    private static final class Pass {
        private final PostgresInstance instance;
        private final SlotPlan plan;

        private final Deadline by;
        private final int version;
        private final boolean standby;
        private final Map<String, SlotFacts> slots;
        private final List<String> problems = new ArrayList<>();

        Pass(PostgresInstance instance, SlotPlan plan, Deadline by) throws SQLException {
            this.instance = instance;
            this.plan = plan;

            this.by = by;
            version = Integer.parseInt(String.valueOf(instance.sql.one("SHOW server_version_num")));
            standby = "t".equals(instance.sql.one("SELECT pg_is_in_recovery()"));
            int running = version;
            slots = instance.sql.call(connection -> read(connection, running));
        }

        OrderResult run() {
            new HashMap<>(slots).forEach(this::dropIfWrong);
            // Physical slots first: creating a logical slot waits for running write transactions.
            plan.wanted()
                    .forEach((name, wanted) -> {
                        if (wanted.definition() instanceof SlotDefinition.Physical) {
                            physical(name, wanted);
                        }
                    });
            plan.wanted()
                    .forEach((name, wanted) -> {
                        if (wanted.definition() instanceof SlotDefinition.Logical logical) {
                            logical(name, logical, slots.get(name), wanted.position());
                        }
                    });
            return problems.isEmpty()
                    ? OrderResult.DONE
                    : new OrderResult.Failed("replication slots: " + String.join("; ", problems));
        }

        private void dropIfWrong(String name, SlotFacts slot) {
            SlotPlan.Wanted wanted = plan.wanted().get(name);
            boolean ignored = plan.ignored().stream().anyMatch(m -> m.matches(name, slot));
            boolean leftover = plan.cleanXmin() && slot.isLeftover(standby);
            if (ignored || (slot.failover() && !leftover)) {
                return;
            }
            String why =
                    leftover
                            ? "it dates from when this server was a primary, and PostgreSQL will "
                                    + "synchronize it from the new primary"
                            : wanted == null
                                    ? (plan.keepUnknown()
                                            ? null
                                            : "it is not required by any member or setting")
                                    : whyWrong(wanted, slot);
            if (why != null && !slot.active() && did("dropping " + name, dropping(name))) {
                LOG.log(System.Logger.Level.INFO, "Dropped replication slot {0}: {1}", name, why);
                slots.remove(name);
            }
        }

        private @Nullable String whyWrong(SlotPlan.Wanted wanted, SlotFacts slot) {
            if (!matches(wanted.definition(), slot)) {
                return "its type, database or plugin differs from the configuration";
            }
            // A consumer would not notice that its logical slot on the primary was recreated.
            if (slot.lost() && !plan.keepUnknown() && (standby || !slot.logical())) {
                return "its required WAL has been removed";
            }
            boolean physical = wanted.definition() instanceof SlotDefinition.Physical;
            if (physical && plan.cleanXmin() && !wanted.expectedActive() && slot.xmin()) {
                return "it is unused and holds back vacuum";
            }
            boolean idle = physical && version >= CAN_ADVANCE && !wanted.expectedActive();
            return idle && slot.position() == null ? "it reserves no WAL" : null;
        }

        private static boolean matches(SlotDefinition wanted, SlotFacts slot) {
            return switch (wanted) {
                case SlotDefinition.Physical _ -> !slot.logical();
                case SlotDefinition.Logical(String database, String plugin, _) ->
                        slot.logical()
                                && database.equals(slot.database())
                                && plugin.equals(slot.plugin());
            };
        }

        private void physical(String name, SlotPlan.Wanted wanted) {
            SlotFacts slot = slots.get(name);
            if (slot == null) {
                did(
                        "creating " + name,
                        "SELECT pg_create_physical_replication_slot("
                                + Sql.literal(name)
                                + ", true)");
            } else if (!slot.active() && !slot.xmin()) {
                advance(name, slot, wanted.position());
            }
        }

        /// A standby's logical slots are copies. A separate task copies a missing one.
        private void logical(
                String name,
                SlotDefinition.Logical wanted,
                @Nullable SlotFacts slot,
                @Nullable Lsn position) {
            boolean create = slot == null && !standby && position == null;
            boolean follow =
                    slot != null
                            && standby
                            && version >= CAN_ADVANCE
                            && !slot.active()
                            && !slot.synced()
                            && behind(slot, position);
            if (!create && !follow) {
                return;
            }
            if (by.hasPassed()) {
                problems.add(name + ": skipped because the timeout expired");
                return;
            }
            try (Connection there = Sql.open(instance.local().into(wanted.database()))) {
                if (slot == null) {
                    Sql.execute(
                            there,
                            "SELECT pg_create_logical_replication_slot("
                                    + Sql.literal(name)
                                    + ", "
                                    + Sql.literal(wanted.plugin())
                                    + (carriedByPostgres(there) ? ", failover => true)" : ")"));
                } else {
                    Sql.execute(there, "SET statement_timeout TO 0");
                    Sql.execute(there, advancing(name, String.valueOf(position)));
                }
            } catch (SQLException e) {
                if (slot != null && WAL_IS_GONE.equals(e.getSQLState())) {
                    dropForAnotherCopy(name);
                } else {
                    problems.add(name + ": " + Sql.problem(e));
                }
            }
        }

        /// The slot was copied when it needed WAL that this server never had.
        private void dropForAnotherCopy(String name) {
            if (did("dropping " + name, dropping(name))) {
                LOG.log(
                        System.Logger.Level.INFO,
                        "Dropped replication slot {0}: its required WAL is missing on this "
                                + "server; the slot will be copied again",
                        name);
            }
        }

        private static String dropping(String name) {
            return "SELECT pg_drop_replication_slot(" + Sql.literal(name) + ")";
        }

        private static String advancing(String name, String position) {
            return "SELECT pg_replication_slot_advance("
                    + Sql.literal(name)
                    + ", "
                    + Sql.literal(position)
                    + ")";
        }

        /// PostgreSQL 17 and later synchronizes failover slots to standbys if configured to.
        private boolean carriedByPostgres(Connection there) throws SQLException {
            return version >= 170_000 && "on".equals(Sql.one(there, "SHOW sync_replication_slots"));
        }

        private static boolean behind(SlotFacts slot, @Nullable Lsn position) {
            return position != null && slot.position() != null && position.isAfter(slot.position());
        }

        /// PostgreSQL never advances a slot past the flushed or replayed position.
        private void advance(String name, SlotFacts slot, @Nullable Lsn position) {
            if (version >= CAN_ADVANCE && position != null && behind(slot, position)) {
                var _ = did("advancing " + name, advancing(name, position.toString()));
            }
        }

        private boolean did(String what, String sql) {
            try {
                instance.sql.execute(sql);
                return true;
            } catch (SQLException e) {
                problems.add(what + ": " + Sql.problem(e));
                return false;
            }
        }
    }

    private static Map<String, SlotFacts> read(Connection connection, int version)
            throws SQLException {
        Map<String, SlotFacts> result = new HashMap<>();
        try (Statement statement = connection.createStatement();
                ResultSet rows =
                        statement.executeQuery(OldNames.in(version, SqlProbe.slots(version)))) {
            SqlProbe.readSlots(rows, result);
        }
        return result;
    }
}
