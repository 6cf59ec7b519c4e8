package io.tamada.ha.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.journal.JournalSink;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberSettings;
import io.tamada.ha.port.Mailbox;
import io.tamada.ha.time.TimeSource;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;

class StatusPublisherTest {

    private static final MemberName ME = MemberName.of("me");

    private final Clock time = new Clock();
    private final StatusPublisher statusPublisher = statusPublisher();
    private int looks;

    private static final class Clock implements TimeSource {
        private long nanos = Long.MAX_VALUE;

        @Override
        public long nanos() {
            return nanos;
        }

        @Override
        public Instant wall() {
            return Instant.EPOCH;
        }
    }

    private StatusPublisher statusPublisher() {
        Mailbox mailbox = new WakeUpQueue(time, Duration.ofSeconds(1));
        EngineContext context = StubContext.of(ME, time, mailbox);
        TaskSlot tasks =
                new TaskSlot(
                        context.postgres(), context.watchdog(), context.threads(), time, mailbox);
        Observer observer =
                new Observer(
                        context,
                        MemberSettings.of(ME, "", ""),
                        tasks,
                        new Requests(),
                        new FailsafeVoteState(ME, time));
        return new StatusPublisher(context, observer, tasks, new Journal(JournalSink.NONE), "test");
    }

    private void askOften() throws InterruptedException {
        for (int i = 0; i < 1000; i++) {
            var _ =
                    statusPublisher.refresh(
                            Duration.ZERO,
                            () -> {
                                looks++;
                                statusPublisher.cycleStarted();
                            });
        }
    }

    /// Anybody who reaches the REST interface can ask for a fresh status.
    @Test
    void requests_for_a_fresh_status_are_rate_limited() throws InterruptedException {
        askOften();
        assertThat(looks).isEqualTo(30);
        time.nanos += Duration.ofSeconds(1).toNanos();
        askOften();
        assertThat(looks).isEqualTo(40);
        time.nanos += Duration.ofHours(1).toNanos();
        askOften();
        assertThat(looks).isEqualTo(70);
    }
}
