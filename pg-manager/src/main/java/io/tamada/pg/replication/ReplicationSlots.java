package io.tamada.pg.replication;

import io.tamada.ha.model.SlotDefinition;
import io.tamada.ha.model.SlotFacts;
import io.tamada.ha.port.OrderResult;
import io.tamada.ha.port.SlotPlan;
import io.tamada.ha.time.Deadline;
import io.tamada.pg.action.Action;
import io.tamada.pg.action.Actions;
import io.tamada.pg.action.Effects;
import io.tamada.pg.login.Logins;
import io.tamada.pg.os.Background;
import io.tamada.pg.os.Wait;
import io.tamada.pg.sql.PersistentSession;
import io.tamada.pg.sql.Sql;
import io.tamada.pg.sql.SqlProbe;
import io.tamada.pg.sql.XlogNames;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Carries out [SlotChanges] on the running server. A failure of one slot does not affect the
/// others.
final class ReplicationSlots {

    /// A query for the number of free slots. Temporary slots count against the limit too.
    private static final String FREE =
            "SELECT current_setting('max_replication_slots')::int - count(*) FROM pg_replication_slots";

    /// The interval between attempts to drop a slot after its WAL sender was terminated. The
    /// standby reconnects within some tens of milliseconds, and acquires the slot again.
    private static final Duration SENDER_POLL = Duration.ofMillis(2);

    private static final Duration SENDER_EXIT = Duration.ofMillis(500);

    private final PersistentSession sql;
    private final Logins logins;
    private final Actions actions;
    private final SlotCopyAdvancer advancer;

    ReplicationSlots(Background background, PersistentSession sql, Logins logins, Actions actions) {
        this.sql = sql;
        this.logins = logins;
        this.actions = actions;
        advancer = new SlotCopyAdvancer(background, logins, actions);
    }

    /// @param by the deadline; remaining work is left to a later call
    /// @see SlotChanges.Facts
    OrderResult sync(SlotPlan plan, Set<String> probed, @Nullable String copyFailure, Deadline by)
            throws InterruptedException {
        SlotChanges.Facts facts;
        try {
            facts = sql.call(session -> read(session, probed, copyFailure));
        } catch (SQLException e) {
            return new OrderResult.Failed(
                    "could not read the replication slots: " + Sql.problem(e));
        }
        SyncPass pass = new SyncPass(facts.version(), plan.failoverOption(), by);
        for (SlotStep step : SlotChanges.of(facts, plan)) {
            pass.take(step);
        }
        pass.problems.addAll(advancer.advance(pass.copies, by));
        return pass.problems.isEmpty()
                ? OrderResult.DONE
                : new OrderResult.Failed(SlotChanges.firstFew(pass.problems, "; "));
    }

    private static SlotChanges.Facts read(
            Connection session, Set<String> probed, @Nullable String copyFailure)
            throws SQLException {
        int version = Integer.parseInt(String.valueOf(Sql.one(session, "SHOW server_version_num")));
        boolean standby = "t".equals(Sql.one(session, "SELECT pg_is_in_recovery()"));
        Map<String, SlotFacts> slots = new HashMap<>();
        try (Statement statement = session.createStatement();
                ResultSet rows =
                        statement.executeQuery(
                                XlogNames.translate(version, SqlProbe.slots(version)))) {
            SqlProbe.readSlots(rows, slots);
        }
        int free = Integer.parseInt(String.valueOf(Sql.one(session, FREE)));
        return new SlotChanges.Facts(version, standby, slots, free, probed, copyFailure);
    }

    /// Drops a standby's copy, unless the server has been promoted. The slot then belongs to its
    /// consumer.
    static void dropCopy(Actions actions, Effects.Session session, SlotStep.Drop step)
            throws SQLException {
        boolean _ = drop(actions, session, step, " AND pg_is_in_recovery()");
    }

    /// @return false if the slot was not dropped
    private static boolean drop(
            Actions actions, Effects.Session session, SlotStep.Drop step, String condition)
            throws SQLException {
        String chosen = "slot_name = " + Sql.literal(step.slot()) + " AND NOT active" + condition;
        return !actions.perform(
                        step.reason().action(),
                        step.reason().text(),
                        Effects.dropSlots(session, chosen))
                .isEmpty();
    }

    private final class SyncPass {
        private final int version;
        private final boolean failoverOption;
        private final Deadline by;
        private final List<String> problems = new ArrayList<>();
        private final List<SlotStep.AdvanceCopy> copies = new ArrayList<>();
        private final Set<String> notDropped = new HashSet<>();

        SyncPass(int version, boolean failoverOption, Deadline by) {
            this.version = version;
            this.failoverOption = failoverOption;
            this.by = by;
        }

        void take(SlotStep step) throws InterruptedException {
            try {
                if (!notDropped.contains(step.slot())) {
                    perform(step);
                }
            } catch (SQLException e) {
                String verb =
                        switch (step) {
                            case SlotStep.Drop _, SlotStep.DropInUse _ -> "drop";
                            case SlotStep.EndSender _ -> "end the WAL sender of";
                            case SlotStep.Create _ -> "create";
                            default -> "advance";
                        };
                problems.add("could not %s %s: %s".formatted(verb, step.slot(), Sql.problem(e)));
            }
        }

        private void perform(SlotStep step) throws SQLException, InterruptedException {
            String name = Sql.literal(step.slot());
            switch (step) {
                case SlotStep.Drop drop -> {
                    notDropped.add(drop.slot());
                    if ((drop.reason().isUrgent() || !by.hasPassed())
                            && drop(actions, sql::one, drop, "")) {
                        notDropped.remove(drop.slot());
                    }
                }
                case SlotStep.DropInUse(String slot) -> {
                    notDropped.add(slot);
                    if (by.hasPassed()) {
                        return;
                    }
                    if (dropInUse(slot)) {
                        notDropped.remove(slot);
                    } else {
                        problems.add(slot + " is invalidated, and is still in use");
                    }
                }
                case SlotStep.EndSender(String slot) ->
                        endSender(Action.END_SLOT_SENDER, slot, SlotStep.Reason.FILLS_DISK);
                case SlotStep.Create(_, SlotDefinition.Physical _) ->
                        sql.execute(
                                "SELECT pg_create_physical_replication_slot(" + name + ", true)");
                case SlotStep.Create(_, SlotDefinition.Logical logical) ->
                        createLogical(name, logical);
                case SlotStep.Advance(_, var position) -> {
                    if (!by.hasPassed()) {
                        sql.execute(
                                "SELECT pg_replication_slot_advance(%s, '%s')"
                                        .formatted(name, position));
                    }
                }
                case SlotStep.AdvanceCopy copy -> copies.add(copy);
                case SlotStep.Report(_, String problem) -> problems.add(problem);
            }
        }

        private void endSender(Action action, String slot, SlotStep.Reason reason)
                throws SQLException {
            actions.perform(
                    action,
                    "it holds slot %s: %s".formatted(slot, reason.text()),
                    Effects.terminate(
                            sql::one,
                            "SELECT active_pid FROM pg_replication_slots WHERE slot_name = "
                                    + Sql.literal(slot)));
        }

        /// @return false if the slot was not dropped
        private boolean dropInUse(String slot) throws SQLException, InterruptedException {
            SlotStep.Drop step = new SlotStep.Drop(slot, SlotStep.Reason.INVALIDATED);
            String invalidated = " AND " + SqlProbe.invalidated(version);
            endSender(Action.END_INVALID_SLOT_SENDER, slot, step.reason());
            return Wait.until(
                    by.within(SENDER_EXIT),
                    SENDER_POLL,
                    () -> drop(actions, sql::one, step, invalidated));
        }

        /// PostgreSQL 17 and later synchronizes failover slots to standbys if configured to.
        private void createLogical(String literal, SlotDefinition.Logical wanted)
                throws SQLException {
            if (by.hasPassed()) {
                throw new SQLTimeoutException("skipped because the timeout expired");
            }
            try (Connection connection = Sql.open(logins.local().withDatabase(wanted.database()))) {
                boolean failover =
                        version >= 170_000
                                && (failoverOption
                                        || "on"
                                                .equals(
                                                        Sql.one(
                                                                connection,
                                                                "SHOW sync_replication_slots")));
                Sql.execute(
                        connection,
                        "SELECT pg_create_logical_replication_slot(%s, %s%s)"
                                .formatted(
                                        literal,
                                        Sql.literal(wanted.plugin()),
                                        failover ? ", failover => true" : ""));
            }
        }
    }
}
