package io.tamada.ha.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberSettings;
import io.tamada.ha.policy.Evidence;
import io.tamada.ha.policy.HaPolicy;
import io.tamada.ha.policy.Memory;
import io.tamada.ha.policy.Observation;
import io.tamada.ha.policy.StoreAnswer;
import io.tamada.ha.policy.TaskView;
import io.tamada.ha.port.Mailbox;
import io.tamada.ha.port.Mailbox.WakeReason;
import io.tamada.ha.port.PeerClient;
import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.port.TaskProgress;
import io.tamada.ha.port.TaskResult;
import io.tamada.ha.port.Watchdog;
import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.TimeSource;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests changes that other threads make while the engine collects an observation.
class ObserverTest {

    private static final MemberName ME = MemberName.of("me");
    private static final Duration TTL = Duration.ofSeconds(30);

    private final InterruptedClock time = new InterruptedClock();
    private final FailsafeVoteState voteState = new FailsafeVoteState(ME, time);

    /// Between two readings something may happen.
    private static final class InterruptedClock implements TimeSource {
        private long nanos = 1_000_000_000L;
        private int readingsLeft = -1;
        private Runnable event = () -> {};

        void after(int readings, Runnable happens) {
            readingsLeft = readings;
            event = happens;
        }

        void nothingHappens() {
            readingsLeft = -1;
        }

        @Override
        public long nanos() {
            if (readingsLeft-- == 0) {
                event.run();
            }
            return ++nanos;
        }

        @Override
        public Instant wall() {
            return Instant.EPOCH;
        }
    }

    private Observer observer() {
        Mailbox mailbox = new WakeUpQueue(time, TTL);
        EngineContext context = StubContext.of(ME, time, mailbox);
        return new Observer(
                context,
                MemberSettings.of(ME, "", ""),
                new TaskSlot(
                        context.postgres(), context.watchdog(), context.threads(), time, mailbox),
                new Requests(),
                voteState);
    }

    /// Who decides without knowing of it must not get the lease.
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3, 4, 5})
    void a_consent_given_during_an_observation_is_included_or_has_a_later_timestamp(int readings)
            throws Exception {
        Observer observer = observer();
        PeerClient.FailsafePing ping =
                new PeerClient.FailsafePing(MemberName.of("primary"), "", "", Map.of(), TTL, false);
        time.after(readings, () -> assertThat(voteState.giveConsent(ping, TTL)).isNull());
        Observation seen = observer.observe(Memory.EMPTY, Evidence.NONE);
        time.nothingHappens();
        boolean overlooked = seen.ping() == null && voteState.promiseToAnother() != null;
        assertThat(overlooked && voteState.declareCandidacy(seen.now(), TTL)).isFalse();
    }

    /// As when it was frozen with the answer in its hands: another may have led since, and be gone.
    @Test
    void a_view_read_before_a_host_suspend_is_discarded() throws Exception {
        Observer observer = observer();
        observer.beginCycle(Set.of(WakeReason.STORE_CHANGED));
        assertThat(observer.observe(Memory.EMPTY, Evidence.NONE).store())
                .isInstanceOf(StoreAnswer.Seen.class);

        time.nanos += TTL.toNanos();

        assertThat(observer.observe(Memory.EMPTY, Evidence.NONE).store())
                .isInstanceOf(StoreAnswer.Silent.class);
        observer.beginCycle(Set.of(WakeReason.STORE_CHANGED));
        assertThat(observer.observe(Memory.EMPTY, Evidence.NONE).store())
                .isInstanceOf(StoreAnswer.Seen.class);
    }

    /// The probe shows no progress for such a task, so it would be reported as a long wait.
    @Test
    void a_task_that_ends_during_a_probe_is_seen_as_ended() throws Exception {
        CompletableFuture<TaskSlot> probed = new CompletableFuture<>();
        CompletableFuture<TaskResult> result = new CompletableFuture<>();
        PostgresWithoutData server =
                new PostgresWithoutData() {
                    @Override
                    public TaskResult run(PostgresTask task, TaskProgress progress) {
                        return result.join();
                    }

                    @Override
                    public LocalPostgres look(Deadline by) {
                        result.complete(TaskResult.success());
                        while (probed.join().view() instanceof TaskView.Running) {
                            Thread.onSpinWait();
                        }
                        return super.look(by);
                    }
                };
        Mailbox mailbox = new WakeUpQueue(time, TTL);
        EngineContext context =
                StubContext.of(ME, time, mailbox, Watchdog.NONE, new HaPolicy()::decide, server);
        TaskSlot tasks = new TaskSlot(server, Watchdog.NONE, context.threads(), time, mailbox);
        probed.complete(tasks);
        Observer observer =
                new Observer(
                        context, MemberSettings.of(ME, "", ""), tasks, new Requests(), voteState);
        tasks.begin(new PostgresTask.CrashRecovery());
        observer.beginCycle(Set.of(WakeReason.POSTGRES_CHANGED));

        assertThat(observer.observe(Memory.EMPTY, Evidence.NONE).task())
                .isInstanceOf(TaskView.Ended.class);
    }
}
