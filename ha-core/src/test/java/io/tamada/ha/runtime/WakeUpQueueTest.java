package io.tamada.ha.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.port.Mailbox;
import io.tamada.ha.port.Mailbox.WakeReason;
import io.tamada.ha.port.PlatformThreads;
import io.tamada.ha.time.TimeSource;
import java.time.Duration;
import java.time.Instant;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;

class WakeUpQueueTest {

    /// As a virtual thread of the application that gets no carrier.
    @Test
    void a_waiter_that_stalls_blocks_nobody() throws Exception {
        CompletableFuture<Boolean> stalled = new CompletableFuture<>();
        CompletableFuture<Long> resumed = new CompletableFuture<>();
        TimeSource stalling =
                new TimeSource() {
                    @Override
                    public long nanos() {
                        stalled.complete(true);
                        return resumed.join();
                    }

                    @Override
                    public Instant wall() {
                        return Instant.EPOCH;
                    }
                };
        Mailbox mailbox = new WakeUpQueue(stalling, Duration.ofHours(1));
        FutureTask<Set<WakeReason>> waiter =
                new FutureTask<>(() -> mailbox.await(Duration.ofHours(1).toNanos()));
        PlatformThreads.start("waiter", waiter);
        assertThat(stalled.get()).isTrue();

        mailbox.post(WakeReason.REQUEST);
        mailbox.post(WakeReason.LEASE);
        mailbox.post(WakeReason.REQUEST);
        resumed.complete(0L);

        assertThat(waiter.get()).containsExactlyInAnyOrder(WakeReason.REQUEST, WakeReason.LEASE);
        assertThat(mailbox.await(0)).isEmpty();
    }
}
