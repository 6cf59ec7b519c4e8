package io.tamada.testkit.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.dcs.HeldLease;
import io.tamada.ha.dcs.LeaseRequest;
import io.tamada.ha.dcs.Subscription;
import io.tamada.ha.dcs.internal.LeaseKeeper;
import io.tamada.ha.model.ClusterSettings;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.Timeline;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.port.Divergence;
import io.tamada.ha.port.OrderResult;
import io.tamada.ha.port.PostgresControl;
import io.tamada.ha.port.PostgresOrder;
import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.port.PostgresTask.Stop.Mode;
import io.tamada.ha.port.PostgresTask.Stop.Reason;
import io.tamada.ha.port.TaskProgress;
import io.tamada.ha.port.TaskResult;
import io.tamada.ha.time.Deadline;
import io.tamada.testkit.internal.InMemoryStore;
import io.tamada.testkit.internal.ManualTime;
import io.tamada.testkit.internal.StoreFaults;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// Tests the behavior that the HA engine expects of every [PostgresControl], whether it manages a
/// real server or a simulated one.
public abstract class PostgresContract {

    static final Duration TIMEOUT = Duration.ofSeconds(60);

    protected PostgresContract() {}

    /// The environment of one test. Its members start without data.
    public interface World {
        PostgresControl member(String name);

        /// Returns the address at which other members reach this member.
        Upstream upstream(String name);

        Deadline soon();

        /// Lets a little time pass.
        void pause();

        /// Commits a transaction on a primary.
        void write(String name);

        /// Creates the slot that a standby streams from.
        void createSlot(String upstream, String standby);

        /// Kills the server's process.
        void crash(String name);

        /// Commits a few hundred kilobytes.
        void writeBulk(String name);

        /// Begins a commit that may have to wait. The result reports whether it has been
        /// acknowledged.
        BooleanSupplier beginCommit(String name);

        /// Starts a query on the standby that never ends, and commits something that conflicts with
        /// it.
        void holdReplay(String primary, String standby);

        /// Simulates a stream that ended just after the primary's timeline switch. The standby is
        /// left with the history file, and with only the start of the new timeline's first segment.
        void interruptResend(String primary, String standby);
    }

    protected abstract World world();

    private static HeldLease lease(boolean held) throws InterruptedException {
        ManualTime time = new ManualTime();
        MemberName self = MemberName.of("a");
        LeaseKeeper keeper =
                new LeaseKeeper(
                        new InMemoryStore(time)
                                .dcs(self, TIMEOUT, time.jumping(), new StoreFaults()),
                        time,
                        TIMEOUT);
        keeper.acquire(
                new LeaseRequest(self, TIMEOUT, LeaseRequest.Mode.IF_FREE),
                Deadline.after(time, TIMEOUT));
        HeldLease lease = Objects.requireNonNull(keeper.current());
        if (!held) {
            keeper.release(Deadline.after(time, TIMEOUT));
        }
        return lease;
    }

    private LocalPostgres look(String name) {
        try {
            PostgresControl member = world().member(name);
            LocalPostgres seen = member.look(world().soon());
            member.maintain(seen);
            return seen;
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    private void await(String name, Predicate<LocalPostgres> wanted) {
        for (int i = 0; i < 3000 && !wanted.test(look(name)); i++) {
            world().pause();
        }
        assertThat(look(name)).matches(wanted);
    }

    private void await(BooleanSupplier condition) {
        for (int i = 0; i < 3000; i++) {
            if (condition.getAsBoolean()) {
                return;
            }
            world().pause();
        }
        throw new AssertionError("timed out");
    }

    private void succeed(String name, PostgresTask task) {
        assertThat(run(name, task)).isEqualTo(TaskResult.success());
    }

    private TaskResult run(String name, PostgresTask task) {
        return world().member(name).run(task, TaskProgress.SILENT);
    }

    private OrderResult apply(String name, PostgresOrder order) throws InterruptedException {
        return world().member(name).apply(order, world().soon());
    }

    private void bootstrap(String primary, String standby) {
        succeed(primary, new PostgresTask.Initialize());
        succeed(primary, new PostgresTask.FinishBootstrap());
        join(primary, standby);
    }

    private void join(String primary, String standby) {
        world().createSlot(primary, standby);
        succeed(standby, new PostgresTask.Clone(world().upstream(primary), false));
        succeed(standby, new PostgresTask.StartStandby(world().upstream(primary), false, TIMEOUT));
        await(standby, s -> s instanceof LocalPostgres.Standby b && b.isStreaming());
    }

    @Test
    void from_nothing_to_a_primary_and_a_streaming_standby() {
        assertThat(look("a")).isInstanceOf(LocalPostgres.NoData.class);
        bootstrap("a", "b");
        assertThat(look("a").mayAcceptWrites()).isTrue();
        assertThat(look("b").mayAcceptWrites()).isFalse();
    }

    @Test
    void a_standby_lets_go_and_comes_back() throws InterruptedException {
        bootstrap("a", "b");
        assertThat(apply("b", new PostgresOrder.Follow(Upstream.none(), false)))
                .isEqualTo(OrderResult.DONE);
        await("b", s -> s instanceof LocalPostgres.Standby b && !b.isStreaming());
        assertThat(((LocalPostgres.Standby) look("b")).upstream()).isEqualTo(Upstream.none());
        assertThat(apply("b", new PostgresOrder.Follow(world().upstream("a"), false)))
                .isEqualTo(OrderResult.DONE);
        await("b", s -> s instanceof LocalPostgres.Standby b && b.isStreaming());
    }

    @Test
    void a_recheck_shows_new_wal_but_no_position_of_another_role_or_timeline()
            throws InterruptedException {
        bootstrap("a", "b");
        var seen = (LocalPostgres.Standby) look("b");
        var primary = (LocalPostgres.Primary) look("a");
        world().write("a");
        Lsn written =
                ((LocalPostgres.Primary) Objects.requireNonNull(recheck("a", primary))).position();
        assertThat(written).isGreaterThan(primary.position());
        BooleanSupplier arrived =
                () ->
                        recheck("b", seen) instanceof LocalPostgres.Standby now
                                && !now.position().isBefore(written);
        for (int i = 0; i < 3000 && !arrived.getAsBoolean(); i++) {
            world().pause();
        }
        assertThat(arrived.getAsBoolean()).as("the new WAL has arrived").isTrue();

        succeed("a", new PostgresTask.Stop(Mode.FAST, true, null, Reason.SWITCHOVER));
        world().createSlot("b", "a");
        succeed("a", new PostgresTask.StartStandby(world().upstream("b"), false, TIMEOUT));
        await("a", LocalPostgres.Standby.class::isInstance);
        var follower = (LocalPostgres.Standby) look("a");
        assertThat(recheck("a", follower)).isNotNull();
        succeed("b", new PostgresTask.Promote(lease(true), TIMEOUT));
        assertThat(recheck("b", seen)).isNull();
        await(
                "a",
                s ->
                        s instanceof LocalPostgres.Standby b
                                && b.position().isAfter(follower.position())
                                && Timeline.of(2).equals(b.timeline()));
        assertThat(recheck("a", follower)).isNull();

        var last = (LocalPostgres.Standby) look("a");
        succeed("a", new PostgresTask.Stop(Mode.FAST, false, null, Reason.SHUTDOWN));
        assertThat(recheck("a", last)).isNull();
    }

    private @Nullable LocalPostgres recheck(String name, LocalPostgres seen) {
        try {
            return world().member(name).recheck(seen, world().soon());
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void a_clean_hand_over_loses_nothing() throws InterruptedException {
        bootstrap("a", "b");
        world().write("a");
        succeed("a", new PostgresTask.Stop(Mode.FAST, true, null, Reason.SWITCHOVER));
        await("a", s -> s instanceof LocalPostgres.Stopped d && d.control() != null);
        assertThat(((LocalPostgres.Stopped) look("a")).crashed()).isFalse();

        assertThat(run("b", new PostgresTask.Promote(lease(false), TIMEOUT)).succeeded()).isFalse();
        succeed("b", new PostgresTask.Promote(lease(true), TIMEOUT));
        assertThat(look("b")).isInstanceOf(LocalPostgres.Primary.class);
        assertThat(world().member("a").divergenceFrom(world().upstream("b"), world().soon()))
                .isEqualTo(new Divergence.None());
    }

    @Test
    void a_crash_is_told_and_seen() {
        bootstrap("a", "b");
        look("a");
        AtomicBoolean told = new AtomicBoolean();
        try (Subscription _ = world().member("a").onChange(() -> told.set(true))) {
            world().crash("a");
            for (int i = 0; i < 3000 && !told.get(); i++) {
                world().pause();
            }
        }
        assertThat(told).isTrue();
        await("a", s -> s instanceof LocalPostgres.Stopped d && d.crashed());
        succeed("a", new PostgresTask.StartPrimary(TIMEOUT));
        assertThat(look("a")).isInstanceOf(LocalPostgres.Primary.class);
    }

    @Test
    void data_is_kept_when_there_is_nobody_to_copy_from() {
        bootstrap("a", "b");
        world().crash("a");
        PostgresTask copy = new PostgresTask.Reinitialize(world().upstream("a"), false);
        assertThat(run("b", copy)).isInstanceOf(TaskResult.Failed.class);
        assertThat(look("b")).isInstanceOf(LocalPostgres.Standby.class);
    }

    @Test
    void a_fenced_server_is_down_for_certain() {
        bootstrap("a", "b");
        assertThat(world().member("a").fence(world().soon())).isTrue();
        assertThat(look("a")).matches(s -> s instanceof LocalPostgres.Stopped d && !d.crashed());
    }

    // ---- replication

    private LocalPostgres.Standby standby(String name) {
        await(name, LocalPostgres.Standby.class::isInstance);
        return (LocalPostgres.Standby) look(name);
    }

    /// Waits until the standby has received all WAL, and returns its end.
    private Lsn receive(String primary, String standby) {
        Lsn end = ((LocalPostgres.Primary) look(primary)).position();
        await(standby, s -> s instanceof LocalPostgres.Standby b && !b.position().isBefore(end));
        return end;
    }

    private void follow(String name, Upstream upstream) throws InterruptedException {
        assertThat(apply(name, new PostgresOrder.Follow(upstream, false)))
                .isEqualTo(OrderResult.DONE);
    }

    private void detach(String name) throws InterruptedException {
        follow(name, Upstream.none());
        await(name, s -> s instanceof LocalPostgres.Standby b && !b.isStreaming());
    }

    private void stop(String name) {
        succeed(name, new PostgresTask.Stop(Mode.FAST, false, null, Reason.SHUTDOWN));
    }

    private void promote(String name) throws InterruptedException {
        succeed(name, new PostgresTask.Promote(lease(true), TIMEOUT));
    }

    private void makeSynchronous(String primary, String standby) throws InterruptedException {
        ClusterSettings mode =
                ClusterSettings.of(ConfigDocument.of(Map.of("synchronous_mode", true)));
        assertThat(apply(primary, new PostgresOrder.Configure(mode))).isEqualTo(OrderResult.DONE);
        assertThat(apply(primary, new PostgresOrder.SetSynchronousStandbys(standby)))
                .isEqualTo(OrderResult.DONE);
        await(
                primary,
                s ->
                        s instanceof LocalPostgres.Primary p
                                && p.synchronousStandbyNames().equals(standby));
        world().pause();
    }

    private void holdReplay(String primary, String standby) {
        world().holdReplay(primary, standby);
        await(standby, _ -> world().member(standby).facts().recoveryConflict());
    }

    private Divergence compare(String name, String primary) throws InterruptedException {
        return world().member(name).divergenceFrom(world().upstream(primary), world().soon());
    }

    /// Asserts that the commit keeps waiting for longer than a standby needs to connect.
    private void assertWaits(BooleanSupplier commit) {
        for (int i = 0; i < 25; i++) {
            world().pause();
            assertThat(commit.getAsBoolean()).as("acknowledged").isFalse();
        }
    }

    @Test
    void a_diverged_standby_confirms_commits_that_it_lacks_even_after_it_has_left()
            throws InterruptedException {
        bootstrap("a", "b");
        world().write("a");
        receive("a", "b");
        detach("b");
        world().writeBulk("a");
        stop("a");
        promote("b");
        world().createSlot("b", "a");
        makeSynchronous("b", "a");
        BooleanSupplier commit = world().beginCommit("b");
        assertWaits(commit);

        succeed("a", new PostgresTask.StartStandby(world().upstream("b"), false, TIMEOUT));
        await(commit);
        assertThat(compare("a", "b")).isInstanceOf(Divergence.Diverged.class);
        stop("a");
        await(world().beginCommit("b"));
    }

    @Test
    void a_standby_keeps_its_stream_and_confirms_commits_until_it_has_replayed_them()
            throws InterruptedException {
        bootstrap("a", "b");
        holdReplay("a", "b");
        makeSynchronous("a", "b");
        follow("b", Upstream.none());

        await(world().beginCommit("a"));
        assertThat(standby("b"))
                .matches(b -> b.isStreaming() && b.replayed().isBefore(b.received()));

        assertThat(apply("b", new PostgresOrder.ResumeReplay())).isEqualTo(OrderResult.DONE);
        await("b", s -> s instanceof LocalPostgres.Standby b && !b.isStreaming());
        assertThat(world().member("b").facts().recoveryConflict()).isFalse();
    }

    @Test
    void a_standby_opens_no_stream_until_it_has_replayed_its_wal_and_has_its_slot()
            throws InterruptedException {
        bootstrap("a", "b");
        join("a", "c");
        holdReplay("a", "c");
        stop("a");
        promote("b");
        makeSynchronous("b", "c");
        world().createSlot("b", "c");
        follow("c", world().upstream("b"));
        BooleanSupplier first = world().beginCommit("b");
        assertWaits(first);
        assertThat(compare("c", "b")).isEqualTo(new Divergence.None());
        assertThat(apply("c", new PostgresOrder.ResumeReplay())).isEqualTo(OrderResult.DONE);
        await(first);

        makeSynchronous("b", "a");
        succeed("a", new PostgresTask.StartStandby(world().upstream("b"), false, TIMEOUT));
        BooleanSupplier second = world().beginCommit("b");
        assertWaits(second);
        world().createSlot("b", "a");
        await(second);
    }

    @Test
    void a_promotion_replays_all_wal_despite_a_query() throws InterruptedException {
        bootstrap("a", "b");
        holdReplay("a", "b");
        stop("a");
        promote("b");

        assertThat(compare("a", "b")).isEqualTo(new Divergence.None());
    }

    @Test
    void wal_past_the_fork_point_counts_before_it_is_replayed() throws InterruptedException {
        bootstrap("a", "b");
        join("a", "c");
        holdReplay("a", "c");
        receive("a", "b");
        detach("b");
        world().write("a");
        stop("a");
        promote("b");
        assertThat(compare("c", "b")).isInstanceOf(Divergence.Undecided.class);
        assertThat(world().member("c").fence(world().soon())).isTrue();
        assertThat(compare("c", "b")).isInstanceOf(Divergence.Undecided.class);

        succeed("c", new PostgresTask.StartStandby(Upstream.none(), false, TIMEOUT));
        await("c", s -> s instanceof LocalPostgres.Standby c && !c.isReplayingLocalWal());
        assertThat(compare("c", "b")).isInstanceOf(Divergence.Diverged.class);
    }

    @Test
    void a_segment_that_was_sent_again_in_part_hides_no_wal_from_a_start_or_a_promotion()
            throws InterruptedException {
        bootstrap("a", "b");
        join("a", "c");
        world().writeBulk("a");
        Lsn end = receive("a", "c");
        stop("a");
        detach("c");
        promote("b");
        succeed("a", new PostgresTask.StartStandby(Upstream.none(), false, TIMEOUT));
        world().interruptResend("b", "a");
        world().interruptResend("b", "c");
        world().crash("b");

        assertThat(world().member("c").fence(world().soon())).isTrue();
        succeed("c", new PostgresTask.StartStandby(Upstream.none(), false, TIMEOUT));
        await("c", s -> s instanceof LocalPostgres.Standby c && !c.isReplayingLocalWal());
        assertThat(standby("c").position()).isGreaterThan(end);

        succeed("a", new PostgresTask.Promote(lease(true), TIMEOUT, List.of(Timeline.of(2))));

        makeSynchronous("a", "c");
        assertThat(compare("c", "a")).isEqualTo(new Divergence.None());
        follow("c", world().upstream("a"));
        await(world().beginCommit("a"));
    }
}
