package io.tamada.dist.cluster.hostfault;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dist.cluster.fixture.Clusters;
import io.tamada.dist.cluster.fixture.Procedure;
import io.tamada.harness.Cluster;
import io.tamada.harness.Member;
import io.tamada.harness.Shell;
import io.tamada.testkit.internal.EtcdServer;
import io.tamada.testkit.internal.Eventually;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/// Invariant 20. Each test lists what the agent does during one procedure, and repeats it with each
/// of those operations in turn slow or failing. The settings allow every automatic deletion, so a
/// wrong diagnosis costs the data directory.
@Tag("integration")
@Timeout(1800)
@Execution(ExecutionMode.CONCURRENT)
class HostFaultSweepTest {
    @TempDir private Path folder;
    @RegisterExtension private final Clusters clusters = new Clusters();

    private final Map<Member, HostFaults> faults = new HashMap<>();
    private Cluster cluster;
    private int rows;

    /// Returns when the procedure has ended.
    private interface Procedure {
        void run(Member struck) throws Exception;
    }

    private interface Preparation {
        Member struck() throws Exception;
    }

    @BeforeEach
    void start() throws Exception {
        EtcdServer etcd = clusters.etcd(folder);
        cluster =
                clusters.in(folder)
                        .members(2)
                        .dcs((_, _) ->
                                "etcd3: {host: '127.0.0.1:%d', use_proxies: true}"
                                        .formatted(etcd.port()))
                        .dynamic("postgresql: {remove_data_directory_on_rewind_failure: true}")
                        .parameters("fsync: off", "archive_mode: on", "archive_command: 'true'")
                        .build();
        for (Member member : cluster.members()) {
            faults.put(member, HostFaults.of(member));
        }
        cluster.start();
        cluster.awaitHealthy();
    }

    @Test
    void a_start_after_a_crash_survives_each_host_fault() throws Exception {
        // The agent's restarts below must fit into the lease, also on a busy host.
        cluster.configure(Map.of("ttl", 90));
        sweep(
                () -> {
                    // An agent that has seen five crashes in a row hands over.
                    Member primary = cluster.awaitPrimary();
                    if (rows % 4 == 3) {
                        primary.killAgent();
                        primary.start();
                        Eventually.await(
                                "the agent leads",
                                Cluster.TIMEOUT,
                                () -> primary.rest().status("/primary") == 200);
                    }
                    return primary;
                },
                primary -> {
                    String before = primary.startTime();
                    primary.killPostmaster();
                    Eventually.await(
                            "it is restarted",
                            Cluster.TIMEOUT,
                            () -> !primary.startTime().equals(before) && primary.isPrimary());
                    assertThat(primary.log())
                            .doesNotContain("released the leader key", "removed leader key");
                });
    }

    @Test
    void a_restart_as_a_standby_survives_each_host_fault() throws Exception {
        sweep(
                cluster::awaitPrimary,
                primary -> switchOverTo(cluster.membersExcept(primary).getFirst()));
    }

    @Test
    void a_promotion_survives_each_host_fault() throws Exception {
        sweep(
                () -> {
                    // After a failed promotion, every switchover to it is refused for one ttl.
                    Member candidate = cluster.standbys().getFirst();
                    Eventually.await(
                            "it may be promoted",
                            Cluster.TIMEOUT,
                            () ->
                                    candidate
                                            .rest()
                                            .json("/patroni")
                                            .at("tamada", "promotion_obstacles")
                                            .items()
                                            .isEmpty());
                    return candidate;
                },
                candidate -> {
                    int logged = candidate.log().length();
                    try {
                        switchOverTo(candidate);
                    } catch (IOException e) {
                        // A candidate gives the lease back after three attempts, and the other
                        // member leads again.
                        assertThat(candidate.log().substring(logged))
                                .as(e.toString())
                                .contains("promotion failed 3 times");
                    }
                });
    }

    private void switchOverTo(Member candidate) throws IOException {
        cluster.switchOver(cluster.membersExcept(candidate).getFirst(), candidate);
    }

    /// Every round begins with a copy of the same crashed primary, which has a commit that its
    /// successor lacks. It starts an agent, so only the tier `full` takes every fault.
    @Test
    void a_crash_recovery_and_a_rewind_survive_each_host_fault() throws Exception {
        Member former = cluster.awaitPrimary();
        Member successor = cluster.standbys().getFirst();
        successor.stop();
        former.query("CREATE TABLE diverged AS SELECT 1");
        former.killHost();
        Path crashed = folder.resolve("crashed");
        Shell shell = new Shell(folder, Map.of());
        shell.run("cp", "-a", former.data(), crashed);
        successor.start();
        cluster.awaitPrimaryAmong(List.of(successor));

        sweep(
                "run postgres --single",
                "full".equals(System.getenv("TAMADA_TIER")) ? 1 : 3,
                () -> {
                    former.stop();
                    shell.run("rm", "-r", former.data());
                    shell.run("cp", "-a", crashed, former.data());
                    return former;
                },
                _ -> former.start());
    }

    private void sweep(Preparation preparation, Procedure procedure) throws Exception {
        sweep("", 1, preparation, procedure);
    }

    /// @param from the operations before the first that begins with this are left out
    /// @param step takes each fault with this distance
    private void sweep(String from, int step, Preparation preparation, Procedure procedure)
            throws Exception {
        Member first = preparation.struck();
        hostOf(first).record();
        check(first, procedure);
        List<String> operations = hostOf(first).recorded(from);
        assertThat(operations).hasSizeGreaterThan(4);

        List<String> missed = new ArrayList<>();
        List<String> possible = faultsOf(operations);
        List<String> all =
                IntStream.range(0, possible.size())
                        .filter(i -> i % step == 0)
                        .mapToObj(possible::get)
                        .toList();
        for (String fault : all) {
            Member struck = preparation.struck();
            hostOf(struck).arm(fault);

            try {
                check(struck, procedure);
            } catch (IOException | AssertionError e) {
                throw new AssertionError(fault + " on " + struck, e);
            }
            if (!hostOf(struck).disarm()) {
                missed.add(fault);
            }
        }
        // Many operations are needed only the first time, such as those of a trial start.
        assertThat(all.size() - missed.size())
                .as("faults that struck; not %s", missed)
                .isGreaterThan(4);
    }

    /// A file is as slow whichever of its operations waits.
    private static List<String> faultsOf(List<String> operations) {
        List<String> all = new ArrayList<>();
        for (String operation : operations) {
            all.add("fail " + operation);
            if (!operation.startsWith("flush") && !operation.startsWith("rename")) {
                all.add("slow " + operation);
            }
        }
        return all;
    }

    private void check(Member struck, Procedure procedure) throws Exception {
        cluster.awaitPrimary().query("INSERT INTO written VALUES (" + ++rows + ")");
        Object data = identity(struck);

        procedure.run(struck);

        Eventually.await(
                "one member leads, and the other streams all rows",
                Cluster.TIMEOUT,
                () -> cluster.streaming() == 1 && hasAllRows());
        cluster.awaitHealthy();
        assertThat(identity(struck)).as("the data directory").isEqualTo(data);
        assertThat(struck.log()).doesNotContain("reinit", "is damaged");
    }

    private boolean hasAllRows() throws Exception {
        for (Member member : cluster.members()) {
            if (!member.query("SELECT count(*) FROM written").equals(Integer.toString(rows))) {
                return false;
            }
        }
        return true;
    }

    /// A new copy would have another file.
    private static Object identity(Member member) throws IOException {
        BasicFileAttributes file =
                Files.readAttributes(
                        member.data().resolve("PG_VERSION"), BasicFileAttributes.class);
        return List.of(file.fileKey(), file.creationTime());
    }

    private HostFaults hostOf(Member member) {
        return Objects.requireNonNull(faults.get(member));
    }
}
