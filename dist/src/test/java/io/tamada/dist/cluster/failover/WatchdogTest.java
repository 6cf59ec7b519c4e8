package io.tamada.dist.cluster.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dcs.health.ClusterHealth.State;
import io.tamada.dist.Page;
import io.tamada.dist.cluster.fixture.Clusters;
import io.tamada.dist.cluster.fixture.SampleCluster;
import io.tamada.dist.cluster.fixture.Verdicts;
import io.tamada.harness.Cluster;
import io.tamada.harness.Dcs;
import io.tamada.harness.Member;
import io.tamada.harness.Timings;
import io.tamada.testkit.internal.EtcdServer;
import io.tamada.testkit.internal.Eventually;
import io.tamada.testkit.internal.Freezer;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Tests a member that has a watchdog device and no lease guard. The agent makes the same calls as
/// to the kernel's driver. A helper program simulates the device, and kills all of the member's
/// processes when the timer expires.
@Tag("integration")
@Timeout(240)
class WatchdogTest {

    private static final Duration PATIENCE = Duration.ofSeconds(60);

    /// The default lease: the watchdog then tolerates a stall of 25 s.
    private static final Timings TIMINGS = new Timings(30, 1, 10);

    @TempDir private Path folder;
    @RegisterExtension private final Clusters clusters = new Clusters();

    @Test
    void the_watchdog_is_armed_only_on_the_leader_and_resets_a_host_whose_agent_is_frozen()
            throws Exception {
        Path machine = compiledMachine();
        Cluster cluster = clusters.pair(folder).timings(TIMINGS).start();
        Member first = cluster.awaitPrimary();
        Member watched = watchedStandby(cluster, machine);
        assertThat(told(watched)).isEmpty();

        cluster.switchOver(first, watched);
        assertThat(told(watched)).first().asString().matches("1[0-9] s|2[0-5] s");
        cluster.awaitHealthy();
        cluster.switchOver(watched, first);
        Eventually.await("it is stopped", PATIENCE, () -> told(watched).contains("stopped"));
        cluster.awaitHealthy();

        cluster.switchOver(first, watched);
        Freezer.freeze(wrappedAgent(watched));
        cluster.awaitPrimaryAmong(cluster.membersExcept(watched));
        assertThat(told(watched)).as("before that").endsWith("reset");
        Verdicts.await(first, State.DEGRADED, "member_missing");
    }

    /// The driver refuses the last timeouts of the lease, as `iTCO_wdt` does.
    @Test
    @Tag("full")
    void a_configured_safety_margin_is_kept_when_the_dcs_is_lost() throws Exception {
        EtcdServer etcd = clusters.etcd(folder);
        Member member = lonePrimary(etcd, "WATCHDOG_SHORTEST=4");
        Eventually.await("a renewal", PATIENCE, () -> told(member).size() > 12);

        etcd.kill();
        int before = told(member).size();
        Eventually.await("an end", PATIENCE, () -> !told(member).getLast().matches("[0-9]+ s"));

        List<String> after = told(member).stream().skip(before + 1L).toList();
        assertThat(after)
                .as("one keepalive a second, for less than half of the ttl")
                .hasSizeLessThan(13)
                .last()
                .isEqualTo("stopped");
        assertThat(member.log()).doesNotContain("Could not send a keepalive");
    }

    @Test
    @Tag("full")
    void a_device_that_stops_with_the_agent_does_not_count_as_fencing() throws Exception {
        Member member = lonePrimary(clusters.etcd(folder), "WATCHDOG_ANY_CLOSE=1");
        assertThat(member.log()).contains("stops when the agent dies");
        Eventually.await(
                "the status", () -> member.rest().get("/patroni").body().contains("unfenced"));

        wrappedAgent(member).destroyForcibly();
        Eventually.await("the device stops", () -> told(member).contains("stopped"));
    }

    private Member lonePrimary(EtcdServer etcd, String driver) throws Exception {
        Cluster cluster =
                clusters.in(folder).members(1).dcs(Dcs.etcd(etcd.port())).timings(TIMINGS).start();
        Member member = cluster.awaitPrimary();
        Path device = folder.resolve("watchdog");
        member.stop();
        member.edit(
                "{watchdog: {mode: required, device: %s, safety_margin: -1}, lease_guard: off}"
                        .formatted(device));
        member.startBelow("env", driver, compiledMachine().toString(), device.toString());
        return cluster.awaitPrimary();
    }

    enum Fault {
        DCS_LOST,
        AGENT_KILLED,
        AGENT_AND_GUARD_KILLED
    }

    @Tag("full")
    @ParameterizedTest
    @EnumSource(Fault.class)
    void with_the_sample_and_the_manual_a_host_is_reset_only_if_nobody_stops_its_server(Fault fault)
            throws Exception {
        Cluster cluster = SampleCluster.start(clusters.in(folder), false);
        Member first = cluster.awaitPrimary();
        Member watched = cluster.standbys().getFirst();
        String device = folder.resolve("watchdog").toString();
        watched.edit(
                new Page("failover.md")
                        .settings("Set up the watchdog")
                        .replace("/dev/watchdog", device));
        watched.stop();
        watched.startBelow(compiledMachine().toString(), device);
        Verdicts.awaitRecovery(cluster);
        cluster.switchOver(first, watched);
        Verdicts.awaitRecovery(cluster);

        ProcessHandle agent = wrappedAgent(watched);
        switch (fault) {
            case DCS_LOST -> cluster.membersExcept(watched).forEach(Member::killHost);
            case AGENT_KILLED -> agent.destroyForcibly();
            case AGENT_AND_GUARD_KILLED -> {
                Freezer.freeze(agent);
                agent.children().forEach(ProcessHandle::destroyForcibly);
                agent.destroyForcibly();
            }
        }

        Eventually.await("an end", PATIENCE, () -> !told(watched).getLast().matches("[0-9]+ s"));
        assertThat(told(watched))
                .last()
                .isEqualTo(fault == Fault.AGENT_AND_GUARD_KILLED ? "reset" : "stopped");
        if (fault != Fault.AGENT_AND_GUARD_KILLED) {
            assertThat(watched.serverProcesses()).isEmpty();
        }
    }

    /// A standby whose machine has a watchdog.
    private Member watchedStandby(Cluster cluster, Path machine) throws Exception {
        Member first = cluster.awaitPrimary();
        Member watched = cluster.membersExcept(first).getFirst();
        moveOnto(watched, machine);
        Eventually.await("it is back", PATIENCE, () -> watched.rest().status("/replica") == 200);
        cluster.awaitHealthy();
        return watched;
    }

    private Path compiledMachine() throws IOException, InterruptedException {
        Path program = folder.resolve("watched-machine");
        Process compiler =
                new ProcessBuilder("cc", "-o", program.toString(), "src/test/c/watched-machine.c")
                        .inheritIO()
                        .start();
        assertThat(compiler.waitFor()).isZero();
        return program;
    }

    /// Stops the member and starts it on a machine with a watchdog, which it requires.
    private void moveOnto(Member member, Path machine) throws IOException {
        Path device = folder.resolve("watchdog");
        member.edit(
                "watchdog: {mode: required, device: %s, safety_margin: 5}\nlease_guard: off"
                        .formatted(device));
        member.stop();
        member.startBelow(machine.toString(), device.toString());
    }

    private static ProcessHandle wrappedAgent(Member member) {
        return member.agent()
                .orElseThrow()
                .children()
                .filter(child -> child.info().command().orElse("").endsWith("/java"))
                .findFirst()
                .orElseThrow();
    }

    /// What the machine has said of its watchdog.
    private static List<String> told(Member member) throws IOException {
        return member.log()
                .lines()
                .filter(line -> line.startsWith("watchdog: "))
                .map(line -> line.substring("watchdog: ".length()))
                .toList();
    }
}
