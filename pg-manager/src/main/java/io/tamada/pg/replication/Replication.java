package io.tamada.pg.replication;

import io.tamada.ha.model.ClusterSettings;
import io.tamada.ha.model.Finding;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.SlotDefinition;
import io.tamada.ha.model.SlotFacts;
import io.tamada.ha.model.Timeline;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.model.internal.SlotNames;
import io.tamada.ha.port.OrderResult;
import io.tamada.ha.port.PostgresOrder;
import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.port.SlotPlan;
import io.tamada.ha.port.SlotRecord;
import io.tamada.ha.port.TaskResult;
import io.tamada.ha.time.Deadline;
import io.tamada.pg.action.Actions;
import io.tamada.pg.config.Configuration;
import io.tamada.pg.config.file.AutoConf;
import io.tamada.pg.hooks.RoleCallbacks;
import io.tamada.pg.login.Logins;
import io.tamada.pg.os.Background;
import io.tamada.pg.server.Checkpointer;
import io.tamada.pg.server.ClosedStandby;
import io.tamada.pg.server.OrderedSettings;
import io.tamada.pg.server.PgInstance;
import io.tamada.pg.server.ServerRole;
import io.tamada.pg.sql.PersistentSession;
import io.tamada.pg.sql.SqlProbe;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The replication of the local server: its slots, its upstream and its synchronous standbys.
public final class Replication {

    /// Restarts the standby.
    @FunctionalInterface
    public interface Restart {
        /// @param whileStopped is run between the stop and the start
        TaskResult around(WhileStopped whileStopped) throws InterruptedException;
    }

    /// Work on the files of a stopped server.
    @FunctionalInterface
    public interface WhileStopped {
        void run() throws InterruptedException;
    }

    private final PgInstance instance;

    private final Configuration configuration;
    private final SlotRecordFile record;
    private final IdleSlots idle = new IdleSlots();
    private final ReplicationSlots slots;
    private final LogicalSlotCopy copies;
    private final SlotCopyCheck check;
    private final ReplicationSource source;
    private final WaitingCommits commits;
    private final SynchronousNames names;
    private final LogicalConsumerWatch consumers;

    /// Why the last copy of logical slots from the leader failed; null if it did not.
    private volatile @Nullable String copyFailure;

    public Replication(
            Background background,
            PgInstance instance,
            Logins logins,
            PersistentSession sql,
            Checkpointer checkpointer,
            ClosedStandby closed,
            OrderedSettings ordered,
            ServerRole role,
            Configuration configuration,
            RoleCallbacks callbacks,
            Actions actions) {
        this.instance = instance;

        this.configuration = configuration;
        record = new SlotRecordFile(instance.data());
        slots = new ReplicationSlots(background, sql, logins, actions);
        copies = new LogicalSlotCopy(instance, sql, logins, actions);
        check = new SlotCopyCheck(background, instance, sql, logins, actions);
        source = new ReplicationSource(instance, role, configuration, callbacks);
        commits = new WaitingCommits(background, sql, checkpointer, actions, CommitRelease::pause);
        consumers =
                new LogicalConsumerWatch(
                        background,
                        sql,
                        new AutoConf(instance.data()),
                        configuration::excludeLaggingSlots);
        names =
                new SynchronousNames(
                        instance,
                        sql,
                        checkpointer,
                        closed,
                        ordered,
                        configuration,
                        callbacks,
                        commits);
    }

    /// Records the result of a probe.
    ///
    /// @param bootstrapping whether the cluster is being created on this server
    public void observe(LocalPostgres seen, boolean bootstrapping) {
        ClusterSettings cluster = instance.clusterSettings();
        record.update(seen, bootstrapping ? cluster.permanentSlots().keySet() : Set.of());
        idle.update(
                seen,
                (name, slot) -> IdleSlots.owner(name, slot, cluster, record.current()),
                () -> instance.data().walDirectory().toFile().getUsableSpace(),
                instance.time().nanos());
    }

    /// Records the result of a successful SQL probe.
    public void recordProbe(SqlProbe.Facts facts) {
        configuration.onProbe(facts);
        consumers.recordProbe(facts, instance.clusterSettings());
        check.recordProbe(facts, SlotNames.logical(instance.clusterSettings()));
    }

    /// See [io.tamada.ha.port.PostgresFacts#outdatedSlots].
    public List<String> outdatedSlots() {
        return check.outdated();
    }

    /// Returns the permanent logical slots of which a standby has no verified, current copy.
    public List<String> missingCopies(LocalPostgres.Standby standby) {
        Map<String, SlotFacts> here = standby.server().slots();
        return SlotNames.logical(instance.clusterSettings()).stream()
                .filter(name -> {
                    SlotFacts slot = here.get(name);
                    return slot == null
                            || slot.lost()
                            || slot.unproven()
                            || check.outdated().contains(name);
                })
                .toList();
    }

    /// See [io.tamada.ha.port.PostgresFacts#slotsAhead].
    public @Nullable List<String> slotsAhead() {
        return consumers.ahead();
    }

    /// Releases waiting commits and consumers, and checks the copies of logical slots, in the
    /// background.
    public void maintain(LocalPostgres seen) {
        commits.maintain(seen);
        consumers.maintain(seen);
        check.maintain(seen);
    }

    /// Returns a standby's slots with the unverified copies marked.
    public Map<String, SlotFacts> markUnverified(
            Map<String, SlotFacts> found, @Nullable Timeline timeline) {
        return check.markUnverified(
                found, instance.clusterSettings().permanentSlots().keySet(), timeline);
    }

    public SlotRecord slotRecord() {
        return record.current();
    }

    public List<Finding> problems() {
        return idle.problems();
    }

    /// Returns a warning if a promotion now could break the consumers of logical slots; otherwise
    /// empty.
    public Optional<Finding> promotionWarning() {
        return check.warning();
    }

    /// Called when the dynamic configuration is ordered.
    public void configured(ClusterSettings cluster) {
        record.configured(cluster);
    }

    /// Points the running standby at its source.
    public OrderResult follow(Upstream upstream, boolean leading, Deadline by)
            throws InterruptedException {
        return source.follow(upstream, leading, by);
    }

    /// Sets `synchronous_standby_names`, and waits until it takes effect.
    public OrderResult setSynchronousStandbys(String value, Deadline by)
            throws InterruptedException {
        return names.set(value, by);
    }

    /// Creates, advances and drops slots.
    public OrderResult syncSlots(SlotPlan plan, Deadline by) throws InterruptedException {
        boolean logical =
                plan.wanted().values().stream()
                        .anyMatch(slot -> slot.definition() instanceof SlotDefinition.Logical);
        configuration.setFeedbackNeeded(logical && instance.data().hasStandbySignal());
        record.planned(plan);
        String failure = copyFailure;
        OrderResult result = slots.sync(plan, record.probed(), failure, by);
        List<String> outdated = check.outdated();
        return result instanceof OrderResult.Done && failure != null && !outdated.isEmpty()
                ? new OrderResult.Failed("could not copy " + outdated + " again: " + failure)
                : result;
    }

    /// Verifies the copies of logical slots with the leader.
    public OrderResult proveSlots(PostgresOrder.ProveSlots order) throws InterruptedException {
        configuration.setFeedbackNeeded(true);
        return check.verify(order);
    }

    /// Checks whether [#copySlots] could succeed, and changes nothing.
    public OrderResult checkSlotCopy(Upstream leader, Set<String> wanted)
            throws InterruptedException {
        String obstacle = copies.obstacle(leader, wanted).map(Finding::text).orElse(null);
        copyFailure = obstacle;
        return obstacle == null ? OrderResult.DONE : new OrderResult.Failed(obstacle);
    }

    /// Copies logical slots from the leader to this standby.
    public TaskResult copySlots(Upstream leader, Set<String> wanted, Restart restart)
            throws InterruptedException {
        return copies.copy(leader, wanted, restart, check::copied);
    }

    /// Records the result of a task. A failed copy of logical slots is later reported as the reason
    /// why they are missing.
    public void taskEnded(PostgresTask task, TaskResult result) {
        if (task instanceof PostgresTask.CopyLogicalSlots) {
            copyFailure = result instanceof TaskResult.Failed(String problem, _) ? problem : null;
        }
    }
}
