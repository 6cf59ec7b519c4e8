package io.tamada.simulator.world;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.SystemId;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.port.Divergence;
import io.tamada.simulator.baton.BatonScheduler;
import io.tamada.simulator.world.PostgresServer.Phase;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class WorldTest {

    private static final long SECOND = 1_000_000_000L;

    private final BatonScheduler scheduler = new BatonScheduler(3);
    private final World world = new World(scheduler, true, Story.untold());
    private final PostgresServer a = world.addMachine("a").postgres();
    private final PostgresServer b = world.addMachine("b").postgres();
    private final PostgresServer c = world.addMachine("c").postgres();
    private final List<Boolean> answers = new ArrayList<>();

    @BeforeEach
    void aLeadsAndTheOthersStream() {
        a.install(new DataDirectory(new SystemId("7000000000001"), 1000));
        a.start(false);
        pass(5);
        for (PostgresServer standby : List.of(b, c)) {
            standby.install(new DataDirectory(a.data()));
            follow(standby, a);
            standby.start(true);
        }
        pass(10);
    }

    private static void follow(PostgresServer standby, PostgresServer source) {
        source.data().slots.put(standby.machine().name(), Slot.physical(0));
        standby.followFrom(
                new Upstream.Member(
                        source.machine().member(), "postgres://" + source.machine().name()));
    }

    private void pass(long seconds) {
        scheduler.runUntil(scheduler.nowNanos() + seconds * SECOND);
    }

    private void commit(PostgresServer server) {
        server.commit(100, answers::add);
    }

    @Test
    void standbys_stream_what_the_primary_writes() {
        assertThat(b.isStreaming()).isTrue();
        commit(a);
        pass(1);
        assertThat(answers).containsExactly(true);
        assertThat(b.data().position).isEqualTo(a.data().position);
        assertThat(c.data().position).isEqualTo(a.data().position);
    }

    @Test
    void a_synchronous_commit_waits_for_its_standby() {
        a.setSynchronousStandbys("b");
        pass(1);
        world.network().block("a", "b");
        commit(a);
        pass(5);
        assertThat(answers).isEmpty();
        world.network().open("a", "b");
        pass(11);
        assertThat(answers).containsExactly(true);
    }

    @Test
    void any_of_the_quorum_releases_a_commit() {
        a.setSynchronousStandbys("ANY 1 (b,c)");
        pass(1);
        world.network().block("b", "a");
        commit(a);
        pass(1);
        assertThat(answers).containsExactly(true);
        a.setSynchronousStandbys("ANY 2 (b,c)");
        pass(1);
        commit(a);
        pass(30);
        assertThat(answers).hasSize(1);
    }

    @Test
    void a_waiting_commit_is_dropped_by_a_stop() {
        a.setSynchronousStandbys("nobody");
        pass(1);
        commit(a);
        pass(1);
        a.stopFast();
        pass(5);
        assertThat(answers).containsExactly(false);
        assertThat(a.phase()).isEqualTo(Phase.DOWN);
        assertThat(b.data().position).isEqualTo(a.data().position);
    }

    @Test
    void after_a_failover_the_old_primary_has_diverged() {
        world.network().block("a", "b");
        world.network().block("a", "c");
        commit(a);
        pass(1);
        a.crash();
        b.promote();
        pass(3);
        world.network().heal();
        assertThat(b.phase()).isEqualTo(Phase.PRIMARY);
        assertThat(b.data().branch.timeline()).isEqualTo(2);
        assertThat(Divergences.compare(a.data(), Lsn.of(a.data().position), b.data()))
                .isInstanceOf(Divergence.Diverged.class);
        assertThat(Divergences.refusal(a.data(), b.data(), world.streaming()))
                .as("the source notices nothing within one segment")
                .isNull();

        follow(c, b);
        pass(10);
        assertThat(c.isStreaming()).isTrue();
        assertThat(c.data().branch).isSameAs(b.data().branch);
    }

    @Test
    void two_promotions_at_one_position_are_told_apart() {
        a.crash();
        pass(1);
        b.promote();
        c.promote();
        pass(3);
        assertThat(c.data().branch.timeline()).isEqualTo(b.data().branch.timeline());
        assertThat(c.data().branch.forkAt()).isEqualTo(b.data().branch.forkAt());
        assertThat(Divergences.compare(c.data(), Lsn.of(c.data().position), b.data()))
                .isInstanceOfSatisfying(
                        Divergence.Diverged.class, d -> assertThat(d.rewindable()).isFalse());
        assertThat(Divergences.compare(a.data(), Lsn.of(a.data().position), b.data()))
                .isEqualTo(new Divergence.None());
    }

    @Test
    void a_dead_machine_keeps_its_disk() {
        long position = b.data().position;
        b.machine().powerOff();
        pass(60);
        assertThat(a.followers()).hasSize(1);
        b.machine().powerOn();
        b.start(true);
        pass(10);
        assertThat(b.data().position).isGreaterThanOrEqualTo(position);
        assertThat(b.isStreaming()).isTrue();
    }

    /// Under a lease of ten seconds.
    private static void guard(PostgresServer server) {
        LeaseGuard guard = server.machine().guard();
        var _ = guard.activate(Duration.ofSeconds(10), Duration.ofSeconds(1));
        guard.keepAlive(server.machine().clock().nanos() + 10 * SECOND);
    }

    @Test
    void the_guard_stops_a_server_whose_lease_runs_out() {
        guard(a);
        pass(9);
        assertThat(a.phase()).isEqualTo(Phase.PRIMARY);
        pass(1);
        assertThat(a.phase()).isEqualTo(Phase.DOWN);
    }

    @Test
    void a_thawed_machine_is_guarded_before_it_answers_anybody() {
        guard(a);
        a.machine().freeze();
        pass(60);
        assertThat(a.phase()).isEqualTo(Phase.PRIMARY);
        assertThat(a.isWritable()).isFalse();
        a.machine().thaw();
        assertThat(a.phase()).isEqualTo(Phase.DOWN);
    }
}
