package io.tamada.node.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dcs.upgrade.UpgradeRecord;
import io.tamada.dcs.upgrade.UpgradeRecord.Checkpoint;
import io.tamada.dcs.upgrade.UpgradeRecord.Phase;
import io.tamada.dcs.upgrade.UpgradeRecord.Plan;
import io.tamada.dcs.upgrade.UpgradeRecord.Programs;
import io.tamada.dcs.upgrade.UpgradeRecord.Role;
import io.tamada.ha.model.ClusterSettings;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberRole;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.PostgresState;
import io.tamada.ha.model.SystemId;
import io.tamada.pg.upgrade.LocalState;
import io.tamada.pg.upgrade.LocalState.Server;
import io.tamada.pg.upgrade.Stage;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// Three members that follow [UpgradeRules], with simulated time, DCS, files and failover. One tick
/// is a second.
///
/// The simulated engine is more careless than the real one: it never compares system identifiers.
/// Only the rules keep data of the wrong version from leading.
final class SimulatedCluster {

    static final SystemId OLD = new SystemId("1111111111");
    static final SystemId NEW = new SystemId("2222222222");
    private static final long SECOND = 1_000_000_000L;
    private static final int TTL = 10;

    /// A data directory.
    ///
    /// @param rows how many commits it has; they are numbered in order
    record Data(SystemId id, int rows) {}

    final List<Node> nodes = List.of(new Node("a"), new Node("b"), new Node("c"));
    UpgradeRecord record;
    int now;
    int acknowledged;

    /// The tasks that fail whenever they run.
    final Set<UpgradeTask> failing = EnumSet.noneOf(UpgradeTask.class);

    private final RandomGenerator random;
    private final ClusterSettings settings =
            ClusterSettings.of(
                    ConfigDocument.of(Map.of("ttl", TTL, "loop_wait", 2, "retry_timeout", 2)));
    private SystemId initialize = OLD;
    private @Nullable Node holder;
    private int keyUntil;
    private int acknowledgedByOld;

    SimulatedCluster(long seed) {
        random = new SplittableRandom(seed);
        record =
                UpgradeRecord.of(
                        new Plan(
                                "first",
                                new Programs(15, "/15"),
                                new Programs(17, "/17"),
                                OLD,
                                Map.of(
                                        nodes.get(0).name,
                                        Role.LEADER,
                                        nodes.get(1).name,
                                        Role.LINK,
                                        nodes.get(2).name,
                                        Role.HOLD),
                                0));
        Node leader = nodes.getFirst();
        leader.acquire();
        leader.server = Server.PRIMARY;
    }

    private ClusterView view() {
        ClusterView.Builder view = ClusterView.builder().initialized(initialize);
        if (holder != null) {
            view.leader(holder.name);
        }
        for (Node node : nodes) {
            if (now < node.memberKeyUntil) {
                view.member(
                        MemberStatus.builder(node.name)
                                .state(
                                        node.server == Server.STOPPED
                                                ? PostgresState.STOPPED
                                                : PostgresState.RUNNING)
                                .role(
                                        node.server == Server.PRIMARY
                                                ? MemberRole.PRIMARY
                                                : MemberRole.REPLICA)
                                .build());
            }
        }
        return view.build();
    }

    @Nullable Node primary() {
        List<Node> primaries =
                nodes.stream().filter(node -> node.server == Server.PRIMARY).toList();
        require(primaries.size() < 2, "two servers accept writes");
        return primaries.isEmpty() ? null : primaries.getFirst();
    }

    /// What `tamadactl upgrade --rollback` does.
    void rollBack() {
        Node held = nodes.getLast();
        if (record.phase().isTentative()) {
            record = record.abandoned("requested");
        } else if ((record.phase() == Phase.OPENING || record.phase() == Phase.UPGRADED)
                && held.alive) {
            record = record.revertingTo(held.name, "requested");
        }
    }

    /// What `tamadactl upgrade --finish` does.
    void finish() {
        if (record.phase() == Phase.UPGRADED && primary() != null) {
            record = record.in(Phase.FINISHED);
        }
    }

    void tick() {
        now++;
        if (now >= keyUntil) {
            holder = null;
        }
        // The lease guards.
        nodes.stream()
                .filter(node -> node.server == Server.PRIMARY && now >= node.leaseUntil)
                .forEach(Node::crash);
        List<Node> order = new ArrayList<>(nodes);
        Collections.shuffle(order, random);
        for (Node node : order) {
            if (node.alive) {
                node.turn();
            }
            commit();
        }
    }

    /// Replication is synchronous to every running standby of the same cluster.
    private void commit() {
        Node primary = primary();
        if (primary == null) {
            return;
        }
        Data data = Objects.requireNonNull(primary.data);
        if (data.id().equals(OLD) && !record.isLossless()) {
            acknowledged = acknowledgedByOld;
        }
        boolean upgraded = record.phase().isUpgraded() || record.phase() == Phase.OPENING;
        require(
                data.id().equals(OLD) ? !upgraded : upgraded || !record.isLossless(),
                "the wrong version accepts writes");
        require(data.rows() >= acknowledged, "an acknowledged commit is lost");
        acknowledged = data.rows() + 1;
        if (data.id().equals(OLD)) {
            acknowledgedByOld = acknowledged;
        }
        for (Node node : nodes) {
            if (node.server != Server.STOPPED
                    && node.data != null
                    && node.data.id().equals(data.id())) {
                node.data = new Data(data.id(), acknowledged);
            }
        }
    }

    private void require(boolean invariant, String violation) {
        if (!invariant) {
            throw new AssertionError(violation + " at " + now + ": " + nodes + ", " + record);
        }
    }

    /// One host with its agent.
    final class Node {

        final MemberName name;
        boolean alive = true;
        boolean cutOff;
        Server server = Server.STANDBY;
        @Nullable Data data = new Data(OLD, 0);
        Stage stage = Stage.NONE;
        boolean cloned;

        private int programs = 15;
        private boolean clean;
        private @Nullable Data aside;
        private @Nullable Checkpoint checkpoint;
        private boolean linked;
        private boolean started;
        private int leaseUntil;
        private int memberKeyUntil = TTL;

        // What the agent loses when it is killed.
        private boolean engine = true;
        private boolean leased;
        private Recollection memory = Recollection.NONE;
        private @Nullable Runnable pending;
        private @Nullable UpgradeTask task;
        private String taskStep = "";

        Node(String name) {
            this.name = MemberName.of(name);
        }

        void killAgent() {
            alive = false;
            leased = false;
            memory = Recollection.NONE;
            pending = null;
            task = null;
        }

        void killHost() {
            killAgent();
            crash();
        }

        void start() {
            if (!alive) {
                alive = true;
                engine = stage.isSettled();
            }
            cutOff = false;
        }

        private void crash() {
            clean &= server == Server.STOPPED;
            server = Server.STOPPED;
        }

        private void stop() {
            clean |= server != Server.STOPPED;
            server = Server.STOPPED;
        }

        private boolean acquire() {
            boolean granted = !cutOff && (holder == null || holder.equals(this));
            if (granted) {
                holder = this;
                keyUntil = now + TTL;
                leaseUntil = keyUntil;
            }
            return granted;
        }

        private LocalState local() {
            return new LocalState(
                    stage == Stage.NONE
                            ? null
                            : new LocalState.Work(
                                    "first",
                                    OLD,
                                    stage.compareTo(Stage.SWAPPING) >= 0 ? NEW : null,
                                    stage,
                                    checkpoint,
                                    linked,
                                    started),
                    data == null ? null : data.id(),
                    programs,
                    server);
        }

        private void turn() {
            leased &= now < leaseUntil;
            if (leased) {
                leased = cutOff || acquire();
            }
            if (pending != null) {
                // The action follows its observation late, so that others can act in between.
                Runnable action = pending;
                pending = null;
                action.run();
                return;
            }
            if (cutOff) {
                memory = memory.blind();
            } else {
                memberKeyUntil = now + TTL;
                memory = memory.seeing(record, view(), name, now * SECOND);
                if (engine && UpgradeRules.engineMayRun(record, view(), local())) {
                    failOver();
                }
            }
            if (task != null) {
                work(task);
            } else if (!cutOff) {
                decide();
            }
        }

        /// The failover policy: a member with all commits leads, and the others follow or clone it.
        private void failOver() {
            Node primary = primary();
            int needed = data != null && data.id().equals(OLD) ? acknowledgedByOld : acknowledged;
            if (data != null && data.rows() >= needed && acquire()) {
                server = Server.PRIMARY;
            } else if (data != null) {
                server = Server.STANDBY;
            } else if (primary != null && primary.programs == programs) {
                data = primary.data;
                cloned = true;
            }
        }

        private void decide() {
            UpgradeRecord seen = record;
            UpgradeFacts.Engine state =
                    !engine
                            ? UpgradeFacts.Engine.OFF
                            : server == Server.PRIMARY
                                    ? UpgradeFacts.Engine.LEADS
                                    : UpgradeFacts.Engine.RUNS;
            UpgradeAction action =
                    UpgradeRules.decide(
                            new UpgradeFacts(
                                    name,
                                    view(),
                                    settings,
                                    seen,
                                    local(),
                                    state,
                                    leased,
                                    memory,
                                    now * SECOND));
            String step = memory.step();
            pending =
                    switch (action) {
                        case UpgradeAction.Idle _, UpgradeAction.Wait _, UpgradeAction.Hold _ ->
                                null;
                        case UpgradeAction.SuspendEngine _ -> () -> engine = false;
                        case UpgradeAction.ResumeEngine _ ->
                                () -> {
                                    engine = true;
                                    leased = false;
                                };
                        case UpgradeAction.AcquireLease _ -> () -> leased = acquire();
                        case UpgradeAction.ReleaseLease _ ->
                                () -> {
                                    leased = false;
                                    if (!cutOff && equals(holder)) {
                                        holder = null;
                                    }
                                };
                        case UpgradeAction.Write(UpgradeRecord next) ->
                                () -> {
                                    if (!cutOff && record.equals(seen)) {
                                        record = next;
                                    }
                                };
                        case UpgradeAction.Run(UpgradeTask next) -> () -> begin(next, step);
                    };
        }

        private void begin(UpgradeTask next, String step) {
            assertThat(
                            engine
                                    && !Set.of(
                                                    UpgradeTask.PREPARE,
                                                    UpgradeTask.ANALYZE,
                                                    UpgradeTask.CLEAN_UP,
                                                    UpgradeTask.RESTORE)
                                            .contains(next))
                    .as(next + " beside the engine")
                    .isFalse();
            task = next;
            taskStep = step;
            if (next == UpgradeTask.PREPARE) {
                stage = Stage.PREPARED;
            } else if (next == UpgradeTask.CONVERT || next == UpgradeTask.LINK) {
                assertThat(stage)
                        .isIn(
                                next == UpgradeTask.LINK
                                        ? List.of(Stage.PARKED, Stage.BUILDING)
                                        : List.of(Stage.PARKED));
                stage = Stage.BUILDING;
            }
        }

        private void work(UpgradeTask running) {
            if (random.nextInt(3) == 0) {
                return;
            }
            task = null;
            UpgradeTask.Result.Kind kind =
                    failing.contains(running)
                            ? UpgradeTask.Result.Kind.FAILED
                            : (running.needsLease() && (!leased || cutOff)) || !complete(running)
                                    ? UpgradeTask.Result.Kind.AGAIN
                                    : UpgradeTask.Result.Kind.DONE;
            memory = memory.ended(taskStep, running, new UpgradeTask.Result(kind, running.name()));
        }

        private boolean complete(UpgradeTask running) {
            switch (running) {
                case PREPARE, CATCH_UP, ANALYZE -> {}
                case PARK -> {
                    stop();
                    checkpoint =
                            clean && data != null ? new Checkpoint(1, Lsn.of(data.rows())) : null;
                    stage = Stage.PARKED;
                }
                case CONVERT, LINK, SET_ASIDE -> {
                    if (running == UpgradeTask.LINK && primary() == null) {
                        return false;
                    }
                    linked = running != UpgradeTask.SET_ASIDE;
                    if (linked) {
                        assertThat(data)
                                .as("the table files of " + this)
                                .isEqualTo(new Data(OLD, acknowledgedByOld));
                    }
                    stage = Stage.SWAPPING;
                }
                case SWAP -> {
                    assertThat(server).isEqualTo(Server.STOPPED);
                    aside = data;
                    data = linked && aside != null ? new Data(NEW, aside.rows()) : null;
                    programs = 17;
                    stage = Stage.SWAPPED;
                }
                case SWITCH_KEYS -> initialize = taskStep.endsWith("OPENING") ? NEW : OLD;
                case OPEN, REOPEN -> {
                    started = running == UpgradeTask.OPEN;
                    server = Server.PRIMARY;
                }
                case JOIN -> {
                    started = true;
                    stage = Stage.JOINED;
                }
                case CLEAN_UP -> {
                    assertThat(record.phase()).isEqualTo(Phase.FINISHED);
                    stage = Stage.NONE;
                }
                case STOP -> stop();
                case RESTORE -> restore();
            }
            return true;
        }

        private void restore() {
            if (stage.compareTo(Stage.SWAPPED) >= 0) {
                stop();
                data = linked && started ? null : aside;
            }
            programs = 15;
            stage = Stage.NONE;
        }

        @Override
        public String toString() {
            return name + "(" + stage + ", " + server + ", " + data + ")";
        }
    }
}
