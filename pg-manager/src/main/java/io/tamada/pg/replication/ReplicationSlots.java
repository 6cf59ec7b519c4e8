package io.tamada.pg.replication;

import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.SlotDefinition;
import io.tamada.ha.model.SlotFacts;
import io.tamada.ha.port.OrderResult;
import io.tamada.ha.port.SlotPlan;
import io.tamada.ha.port.TaskResult;
import io.tamada.ha.time.Deadline;
import io.tamada.pg.instance.PostgresInstance;
import io.tamada.pg.os.Background;
import io.tamada.pg.sql.OldNames;
import io.tamada.pg.sql.Sql;
import io.tamada.pg.sql.SqlProbe;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Reconciles the replication slots with a plan, one slot at a time. A failure of one slot does not
/// affect the others.
public final class ReplicationSlots {

    private static final System.Logger LOG = System.getLogger(ReplicationSlots.class.getName());
    private static final int CAN_ADVANCE = 110_000;
    private static final int PROBLEMS_SHOWN = 3;

    /// Temporary slots count too.
    private static final String FREE =
            "SELECT current_setting('max_replication_slots')::int - count(*) FROM pg_replication_slots";

    /// Why the last copy of logical slots from the leader failed; null if it did not.
    private volatile @Nullable String copyFailure;

    private final CopyAdvancer advancer;

    public ReplicationSlots(Background background) {
        advancer = new CopyAdvancer(background);
    }

    /// Records the result of a copy, which explains the logical slots that a standby still lacks.
    public void copyEnded(TaskResult result) {
        copyFailure = result instanceof TaskResult.Failed(String problem, _) ? problem : null;
    }

    /// @param probed the slots that existed when the plan was made. A later one that is not in the
    ///   plan belongs to another program
    /// @param by the deadline; remaining work is left to a later call
    public OrderResult sync(
            PostgresInstance instance, SlotPlan plan, Set<String> probed, Deadline by)
            throws InterruptedException {
        try {
            return new Pass(instance, plan, by).run(probed);
        } catch (SQLException e) {
            return new OrderResult.Failed(
                    "could not read the replication slots: " + Sql.problem(e));
        }
    }

    private final class Pass {
        private final PostgresInstance instance;
        private final SlotPlan plan;

        private final Deadline by;
        private final int version;
        private final boolean standby;
        private final Map<String, SlotFacts> slots;
        private final List<String> problems = new ArrayList<>();
        private final List<CopyAdvancer.Copy> copies = new ArrayList<>();

        /// How many more slots `max_replication_slots` allows.
        private int free;

        Pass(PostgresInstance instance, SlotPlan plan, Deadline by) throws SQLException {
            this.instance = instance;
            this.plan = plan;

            this.by = by;
            version = Integer.parseInt(String.valueOf(instance.sql.one("SHOW server_version_num")));
            standby = "t".equals(instance.sql.one("SELECT pg_is_in_recovery()"));
            int running = version;
            slots = instance.sql.call(connection -> read(connection, running));
            free = Integer.parseInt(String.valueOf(instance.sql.one(FREE)));
        }

        OrderResult run(Set<String> probed) throws InterruptedException {
            slots.keySet()
                    .removeIf(name ->
                            !probed.contains(name)
                                    && !plan.wanted().containsKey(name)
                                    && !plan.absent().contains(name));
            new HashMap<>(slots).forEach(this::dropIfWrong);
            List<String> missing = missing().filter(name -> !plan.absent().contains(name)).toList();
            makeRoom(missing.size());
            int fitting = Math.clamp(free, 0, missing.size());
            if (fitting < missing.size()) {
                problems.add(
                        "there is no room for "
                                + "["
                                + first(missing.subList(fitting, missing.size()), ", ")
                                + "]"
                                + ": all slots that max_replication_slots allows are in use");
            }
            // One slot stays free for a base backup or a subscriber's first copy of a table.
            missing()
                    .filter(plan.absent()::contains)
                    .limit(Math.max(0, free - missing.size() - 1))
                    .forEach(this::create);
            missing.subList(0, fitting).forEach(this::create);
            // The deadline must not cut off the same slots each time.
            slots.entrySet().stream()
                    .sorted(
                            Comparator.comparing(slot ->
                                    Objects.requireNonNullElse(
                                            slot.getValue().position(), Lsn.ZERO)))
                    .toList()
                    .forEach(slot -> advance(slot.getKey(), slot.getValue()));
            problems.addAll(advancer.advance(instance, copies, by));
            return problems.isEmpty()
                    ? OrderResult.DONE
                    : new OrderResult.Failed(first(problems, "; "));
        }

        private static String first(List<String> all, String separator) {
            int shown = Math.min(all.size(), PROBLEMS_SHOWN);
            return String.join(separator, all.subList(0, shown))
                    + (shown < all.size()
                            ? separator + "and " + (all.size() - shown) + " more"
                            : "");
        }

        /// Returns the wanted slots that can be created or copied, the most urgent first. Logical
        /// slots are last, because their creation waits for running write transactions.
        private Stream<String> missing() {
            return plan.wanted().entrySet().stream()
                    .filter(wanted ->
                            !slots.containsKey(wanted.getKey()) && canAppear(wanted.getValue()))
                    .sorted(
                            Comparator.comparing((Map.Entry<String, SlotPlan.Wanted> e) ->
                                            e.getValue().definition()
                                                    instanceof SlotDefinition.Logical)
                                    .thenComparing(e -> !e.getValue().expectedActive())
                                    .thenComparing(Map.Entry::getKey))
                    .map(Map.Entry::getKey);
        }

        /// A primary creates a logical slot that never had a position, and a standby copies one
        /// that has.
        private boolean canAppear(SlotPlan.Wanted wanted) {
            Lsn position = wanted.position();
            return wanted.definition() instanceof SlotDefinition.Physical
                    || (standby ? position != null && !position.isZero() : position == null);
        }

        /// Drops slots of absent members until enough are free, starting with the one furthest
        /// behind.
        private void makeRoom(int needed) {
            slots.entrySet().stream()
                    .filter(slot -> !plan.keepUnknown() && plan.absent().contains(slot.getKey()))
                    .filter(slot ->
                            !slot.getValue().active() && !isIgnored(slot.getKey(), slot.getValue()))
                    .sorted(
                            Comparator.comparing(slot ->
                                    Objects.requireNonNullElse(
                                            slot.getValue().position(), Lsn.ZERO)))
                    .map(Map.Entry::getKey)
                    .limit(Math.max(0, needed - free))
                    .toList()
                    .forEach(name ->
                            drop(
                                    name,
                                    "its member is absent, and max_replication_slots leaves no room for a slot that is needed now"));
        }

        private boolean isIgnored(String name, SlotFacts slot) {
            return plan.ignored().stream().anyMatch(m -> m.matches(name, slot));
        }

        private void drop(String name, String why) {
            if (did(
                    "could not drop " + name,
                    "SELECT pg_drop_replication_slot(" + Sql.literal(name) + ")")) {
                LOG.log(System.Logger.Level.INFO, "Dropped replication slot {0}: {1}", name, why);
                slots.remove(name);
                free++;
            }
        }

        private void dropIfWrong(String name, SlotFacts slot) {
            SlotPlan.Wanted wanted = plan.wanted().get(name);
            if (wanted == null && plan.absent().contains(name) && !plan.keepUnknown()) {
                giveWay(name, slot);
                return;
            }
            // A declared slot that the leader lacks may be the only copy.
            boolean onlyCopy = wanted != null && !canAppear(wanted);
            boolean leftover = plan.cleanXmin() && slot.isLeftover(standby) && !onlyCopy;
            if (isIgnored(name, slot) || (slot.failover() && !leftover)) {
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
            if (why != null && !slot.active()) {
                if (!by.hasPassed()) {
                    drop(name, why);
                }
            } else if (why != null && wanted != null && !matches(wanted.definition(), slot)) {
                problems.add(name + " is in use, but " + why);
            }
        }

        /// A slot is free only when its WAL sender has exited, so the next pass drops that one.
        private void giveWay(String name, SlotFacts slot) {
            if (slot.active()) {
                did(
                        "could not end the WAL sender of " + name,
                        "SELECT pg_terminate_backend(active_pid) FROM pg_replication_slots WHERE slot_name = "
                                + Sql.literal(name));
            } else {
                drop(name, "its member does not use it, and its WAL is about to fill the disk");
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

        private void create(String name) {
            if (!(Objects.requireNonNull(plan.wanted().get(name)).definition()
                    instanceof SlotDefinition.Logical logical)) {
                did(
                        "could not create " + name,
                        "SELECT pg_create_physical_replication_slot("
                                + Sql.literal(name)
                                + ", true)");
            } else if (!standby) {
                createLogical(name, logical);
            } else if (copyFailure != null) {
                // A separate task copies it.
                problems.add("could not copy " + name + ": " + copyFailure);
            }
        }

        private void createLogical(String name, SlotDefinition.Logical wanted) {
            try (Connection there = open(wanted)) {
                Sql.execute(
                        there,
                        "SELECT pg_create_logical_replication_slot("
                                + Sql.literal(name)
                                + ", "
                                + Sql.literal(wanted.plugin())
                                + (carriedByPostgres(there) ? ", failover => true)" : ")"));
            } catch (SQLException e) {
                problems.add("could not create " + name + ": " + Sql.problem(e));
            }
        }

        /// PostgreSQL never advances a slot past the flushed or replayed position.
        private void advance(String name, SlotFacts slot) {
            SlotPlan.Wanted wanted = plan.wanted().get(name);
            if (wanted == null
                    || version < CAN_ADVANCE
                    || slot.active()
                    || !behind(slot, wanted.position())) {
                return;
            }
            Lsn position = Objects.requireNonNull(wanted.position());
            if (wanted.definition() instanceof SlotDefinition.Logical logical) {
                if (standby && !slot.synced()) {
                    copies.add(new CopyAdvancer.Copy(name, logical.database(), position));
                }
            } else if (!slot.xmin() && !by.hasPassed()) {
                did("could not advance " + name, advancing(name, position.toString()));
            }
        }

        private Connection open(SlotDefinition.Logical slot) throws SQLException {
            if (by.hasPassed()) {
                throw new SQLTimeoutException("skipped because the timeout expired");
            }
            return Sql.open(instance.logins.local().into(slot.database()));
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
