package io.tamada.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.HaAgent;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberSettings;
import io.tamada.ha.port.Watchdog;
import io.tamada.ha.port.internal.NoPeers;
import io.tamada.ha.time.SystemTime;
import io.tamada.ha.time.TimeSource;
import io.tamada.testkit.internal.Eventually;
import io.tamada.testkit.internal.IdlePostgres;
import io.tamada.testkit.internal.InMemoryStore;
import io.tamada.testkit.internal.StoreNetwork;
import io.tamada.testkit.internal.Waiter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A leader with neither a lease guard nor a watchdog reports that in its log, its status and
/// `tamada doctor`.
class UnfencedLeaderTest {

    private static final String UNFENCED = "without fencing";

    private final Logger log = Logger.getLogger("io.tamada");
    private final List<String> warnings = new CopyOnWriteArrayList<>();
    private final Handler recorder =
            new Handler() {
                @Override
                public void publish(LogRecord entry) {
                    if (entry.getLevel().equals(Level.WARNING)) {
                        warnings.add(String.valueOf(entry.getMessage()));
                    }
                }

                @Override
                public void flush() {}

                @Override
                public void close() {}
            };

    @TempDir private Path directory;

    @BeforeEach
    void recordWarnings() {
        log.addHandler(recorder);
    }

    @AfterEach
    void stopRecording() {
        log.removeHandler(recorder);
    }

    @Test
    void an_unfenced_leader_warns_once_and_shows_it_in_its_status() {
        NodeStatus status = lead(Watchdog.NONE);

        assertThat(status.fenced()).isFalse();
        assertThat(status.toString()).contains("unfenced");
        assertThat(warnings)
                .filteredOn(line -> line.contains(UNFENCED))
                .singleElement()
                .asString()
                .contains("split-brain");
    }

    @Test
    void one_fence_is_enough() {
        NodeStatus status = lead(Watchdog.both(Watchdog.NONE, new WorkingWatchdog()));

        assertThat(status.fenced()).isTrue();
        assertThat(status.toString()).doesNotContain("unfenced");
        assertThat(warnings).noneMatch(line -> line.contains(UNFENCED));
    }

    @Test
    void doctor_warns_when_both_are_off() throws IOException {
        DoctorFixture practice = new DoctorFixture(directory.resolve("node"));
        practice.yaml += "lease_guard: off\nwatchdog: {mode: off}\n";

        assertThat(practice.examine()).singleElement().asString().contains(UNFENCED, "split-brain");
        assertThat(practice.code).isEqualTo(3);
    }

    @Test
    void doctor_warns_when_the_guard_is_off_and_the_watchdog_device_is_missing()
            throws IOException {
        DoctorFixture practice = new DoctorFixture(directory.resolve("node"));
        practice.yaml +=
                "lease_guard: off\nwatchdog: {device: " + directory.resolve("none") + "}\n";

        assertThat(practice.examine()).anyMatch(finding -> finding.contains(UNFENCED));
    }

    @Test
    void doctor_accepts_a_watchdog_alone() throws IOException {
        Path device = Files.createFile(directory.resolve("watchdog"));
        // A device that only root can open does not count.
        Files.setPosixFilePermissions(device, PosixFilePermissions.fromString("rw-rw-rw-"));
        DoctorFixture practice = new DoctorFixture(directory.resolve("node"));
        practice.yaml += "lease_guard: off\nwatchdog: {device: " + device + "}\n";

        assertThat(practice.examine()).isEmpty();
    }

    /// Runs a single member with a simulated server until it is the primary.
    private static NodeStatus lead(Watchdog watchdog) {
        MemberName name = MemberName.of("node1");
        TimeSource time = new SystemTime();
        Waiter waiter = Waiter.sleeping(time);
        try (HaAgent agent =
                HaAgent.builder()
                        .scope("demo")
                        .member(
                                MemberSettings.of(
                                        name,
                                        "http://127.0.0.1:8008/patroni",
                                        "postgres://127.0.0.1:5432/postgres"))
                        .store(
                                new InMemoryStore(time)
                                        .dcs(
                                                name,
                                                Duration.ofSeconds(30),
                                                waiter,
                                                StoreNetwork.PERFECT))
                        .postgres(new IdlePostgres())
                        .peers(new NoPeers())
                        .watchdog(watchdog)
                        .build()) {
            agent.start();
            Eventually.await("the member is the primary", () -> NodeStatus.of(agent).primary());
            return NodeStatus.of(agent);
        }
    }

    private static final class WorkingWatchdog implements Watchdog {
        @Override
        public boolean activate(Duration ttl, Duration loopWait) {
            return true;
        }

        @Override
        public void keepAlive(long expiryNanos) {}

        @Override
        public void disable() {}

        @Override
        public boolean isHealthy() {
            return true;
        }

        @Override
        public void close() {}
    }
}
