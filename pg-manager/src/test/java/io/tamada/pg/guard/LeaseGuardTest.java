package io.tamada.pg.guard;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.policy.LeaseMargins;
import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.SystemTime;
import io.tamada.pg.Takeover;
import io.tamada.pg.TestServer;
import io.tamada.pg.os.OsProcess;
import io.tamada.pg.os.RuntimeFiles;
import io.tamada.pg.os.Signal;
import io.tamada.testkit.internal.Eventually;
import io.tamada.testkit.internal.Freezer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The real guard over a real server; the agent is a process that is really killed and frozen.
///
/// No test has to renew a lease in time: a short lease is either meant to expire, or is replaced
/// while the guard is frozen.
@Tag("integration")
class LeaseGuardTest {

    private static final Duration SHORT = Duration.ofMillis(1500);

    private static final Duration LONG = Duration.ofMinutes(5);
    private static final SystemTime TIME = new SystemTime();

    @TempDir static Path folder;
    private static TestServer server;

    private final List<ProcessHandle> guards = new ArrayList<>();
    private GuardedAgent agent;

    @BeforeAll
    static void initialise() throws IOException {
        Path program = Path.of("target/native/lease-guard").toAbsolutePath();
        Assumptions.assumeTrue(
                Files.isExecutable(program), "it was built without the guard: no C compiler");
        Path libexec = Files.createDirectories(folder.resolve("home/libexec"));
        Files.createSymbolicLink(libexec.resolve("lease-guard"), program);
        System.setProperty("tamada.home", folder.resolve("home").toString());
        server = new TestServer("guarded", folder);
        server.bootstrap();
    }

    @AfterAll
    static void stop() {
        System.clearProperty("tamada.home");
        if (server != null) {
            server.close();
        }
    }

    @BeforeEach
    void startServer() throws IOException {
        agent = new GuardedAgent(server.data());
        // What the test before has left armed would strike the server that is started now.
        agent.standDown();
        if (!server.look().isUp()) {
            server.succeed(new PostgresTask.StartPrimary(TestServer.PATIENCE));
        }
    }

    @AfterEach
    void endAgent() throws IOException {
        OsProcess process = OsProcess.of(agent.handle().pid());
        if (process != null) {
            process.signal(Signal.CONT);
            agent.standDown();
        }
        agent.close();
        // One that a failed test has left frozen would never end.
        guards.forEach(ProcessHandle::destroyForcibly);
    }

    @Test
    void the_server_of_a_killed_agent_is_stopped_before_another_member_leads() throws Exception {
        ProcessHandle guard = theGuard();
        try (Takeover takeover = new Takeover(server)) {
            long due = TIME.nanos() + SHORT.minus(LeaseMargins.GUARD).toNanos();
            Deadline expiry = agent.lead(SHORT);
            agent.kill();

            takeover.writeUntil(expiry);
            assertThat(TIME.nanos()).as("not stopped before it had to be").isGreaterThan(due);
            takeover.assertFencedAfter(expiry);
        }
        awaitStopped();
        Eventually.await("the guard has ended", () -> !guard.isAlive());
    }

    /// `bin_name.postgres` may name a script, and the process is then called otherwise; or the
    /// script has taken the program's own name.
    @Test
    void a_server_that_is_started_by_a_script_is_stopped_too() throws Exception {
        Path wrapped =
                Files.copy(Path.of("/bin/sleep").toRealPath(), folder.resolve(".postgres-wrapped"));
        Process session =
                new ProcessBuilder(wrapped.toString(), "600")
                        .directory(server.data().toFile())
                        .start();
        agent.close();
        agent = new GuardedAgent(server.data(), "postgres-by-script");
        try (Takeover takeover = new Takeover(server)) {
            Deadline expiry = agent.lead(SHORT);
            agent.kill();
            takeover.assertFencedAfter(expiry);
        }
        awaitStopped();
        assertThat(session.waitFor(60, TimeUnit.SECONDS)).isTrue();
    }

    @Test
    void the_server_of_a_frozen_agent_is_stopped_and_stays_down_until_the_agent_stands_down()
            throws Exception {
        try (Takeover takeover = new Takeover(server)) {
            Deadline expiry = agent.lead(SHORT);
            Freezer.freeze(agent.handle());
            takeover.assertFencedAfter(expiry);
        }
        awaitStopped();

        // It comes up in somebody's hands, and is gone at once.
        var _ = server.run(new PostgresTask.StartPrimary(Duration.ofSeconds(2)));
        awaitStopped();

        Freezer.thaw(agent.handle());
        agent.standDown();
        server.succeed(new PostgresTask.StartPrimary(TestServer.PATIENCE));
    }

    @Test
    void a_renewed_lease_and_an_agent_that_stood_down_leave_the_server_alone() throws Exception {
        long postmaster = server.postmasterPid();
        ProcessHandle guard = theGuard();
        Freezer.freeze(guard);
        Deadline replaced = agent.lead(SHORT);
        agent.lead(LONG);
        Freezer.thaw(guard);
        assertUndisturbed(postmaster, replaced.remaining().plus(SHORT));

        Freezer.freeze(guard);
        Deadline givenUp = agent.lead(SHORT);
        agent.standDown();
        agent.kill();
        Freezer.thaw(guard);
        Eventually.await("the guard has ended, having nothing to do", () -> !guard.isAlive());
        assertUndisturbed(postmaster, givenUp.remaining());
    }

    @Test
    void the_next_agents_guard_replaces_the_last_ones_without_a_gap() throws Exception {
        long postmaster = server.postmasterPid();
        agent.lead(LONG);
        ProcessHandle old = theGuard();
        agent.kill();
        assertThat(old.isAlive()).isTrue();

        agent = new GuardedAgent(server.data());
        agent.lead(LONG);
        Eventually.await("the old guard has ended", () -> !old.isAlive());
        assertThat(theGuard().isAlive()).isTrue();
        assertUndisturbed(postmaster, SHORT);

        // What the last agent had armed applies under an agent that never leads.
        try (Takeover takeover = new Takeover(server)) {
            Deadline expiry = agent.lead(SHORT);
            agent.kill();
            agent = new GuardedAgent(server.data());
            takeover.assertFencedAfter(expiry);
        }
        awaitStopped();

        // A new lease replaces the expired one that the guard has already enforced.
        agent.lead(LONG);
        server.succeed(new PostgresTask.StartPrimary(TestServer.PATIENCE));
        assertUndisturbed(server.postmasterPid(), SHORT);
    }

    @Test
    void a_guard_that_is_killed_is_replaced() throws Exception {
        agent.lead(LONG);
        ProcessHandle first = theGuard();
        // As systemd-logind does when the user logs out.
        Files.delete(RuntimeFiles.lease(server.data()));
        first.destroyForcibly();
        Eventually.await(
                "another guard is on duty",
                () -> agent.guards().stream().anyMatch(g -> g.isAlive() && !g.equals(first)));
        // Answered when it is ready.
        agent.lead(LONG);

        try (Takeover takeover = new Takeover(server)) {
            Deadline expiry = agent.lead(SHORT);
            agent.kill();
            takeover.assertFencedAfter(expiry);
        }
        awaitStopped();
    }

    @Test
    void a_deadline_outlasts_the_loss_of_its_file() throws Exception {
        agent.lead(LONG);
        ProcessHandle guard = theGuard();
        Freezer.freeze(guard);
        agent.lead(SHORT);
        agent.kill();
        Files.delete(RuntimeFiles.lease(server.data()));
        agent = new GuardedAgent(server.data());
        agent.standDown();

        Freezer.thaw(guard);
        awaitStopped();
        Eventually.await("the old guard has ended", () -> !guard.isAlive());
    }

    @Test
    void a_guard_that_wakes_late_stops_the_server_immediately() throws Exception {
        agent.lead(LONG);
        ProcessHandle guard = theGuard();
        try (Takeover takeover = new Takeover(server)) {
            Freezer.freeze(guard);
            Deadline expiry = agent.lead(SHORT);
            agent.kill();
            assertUndisturbed(server.postmasterPid(), expiry.remaining());

            Freezer.thaw(guard);
            takeover.assertFencedAfter(Deadline.after(TIME, LeaseMargins.GUARD));
        }
        awaitStopped();
    }

    @Test
    void another_server_and_a_process_with_a_reused_pid_are_left_alone() throws Exception {
        Process stranger =
                new ProcessBuilder("sleep", "600").directory(server.data().toFile()).start();
        TestServer other = new TestServer("other", folder);
        try {
            other.bootstrap();
            ProcessHandle guard = theGuard();
            // A number from an old file that somebody else has got.
            server.manager.fence(server.soon());
            Files.writeString(server.data().resolve("postmaster.pid"), stranger.pid() + "\n");
            agent.lead(SHORT);
            agent.kill();
            Eventually.await("the guard has done its work and ended", () -> !guard.isAlive());

            assertThat(stranger.isAlive()).isTrue();
            assertThat(other.look().isUp()).isTrue();
        } finally {
            stranger.destroyForcibly().waitFor();
            Files.deleteIfExists(server.data().resolve("postmaster.pid"));
            other.close();
        }
    }

    @Test
    void the_guard_uses_little_memory() throws Exception {
        agent.lead(LONG);
        List<String> status =
                Files.readAllLines(Path.of("/proc", Long.toString(theGuard().pid()), "status"));
        int residentKilobytes =
                status.stream()
                        .filter(line -> line.startsWith("VmRSS:"))
                        .mapToInt(line -> Integer.parseInt(line.replaceAll("\\D", "")))
                        .sum();
        assertThat(residentKilobytes).isBetween(1, 2048);
    }

    @Test
    void a_missing_program_prevents_leading_only_if_the_guard_is_required() throws Exception {
        String home = System.getProperty("tamada.home");
        System.clearProperty("tamada.home");
        System.setProperty("tamada.native.dir", folder.resolve("missing").toString());
        Path unused = folder.resolve("unused");
        try (LeaseGuard required =
                        LeaseGuard.start(LeaseGuard.Mode.REQUIRED, unused, "postgres", TIME);
                LeaseGuard wanted =
                        LeaseGuard.start(LeaseGuard.Mode.ON, unused, "postgres", TIME)) {
            assertThat(required.isHealthy()).isFalse();
            assertThat(required.activate(LONG, SHORT)).isFalse();
            assertThat(wanted.isHealthy()).isTrue();
            assertThat(wanted.activate(LONG, SHORT)).isTrue();
            assertThat(wanted.isFencing()).isFalse();
        } finally {
            System.clearProperty("tamada.native.dir");
            System.setProperty("tamada.home", home);
        }
    }

    private ProcessHandle theGuard() {
        ProcessHandle guard =
                Eventually.value(
                        "there is one guard",
                        Eventually.LIMIT,
                        () -> agent.guards().size() == 1 ? agent.guards().getFirst() : null);
        guards.add(guard);
        return guard;
    }

    private static void awaitStopped() {
        Eventually.await(
                "PostgreSQL is stopped", () -> server.look() instanceof LocalPostgres.Stopped);
    }

    /// What must not happen needs the time to happen in.
    private static void assertUndisturbed(long postmaster, Duration time) {
        ProcessHandle process = ProcessHandle.of(postmaster).orElseThrow();
        Eventually.holdsFor("the server runs", time, process::isAlive);
        assertThat(server.sql("SELECT pg_is_in_recovery()")).isEqualTo("f");
    }
}
