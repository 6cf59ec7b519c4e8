package io.tamada.rest.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.rest.http.TransferGuard.Transfer;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class TransferGuardTest {

    private static final long DUE = 1_000;

    @Test
    void an_overdue_transfer_is_interrupted() {
        Transfer transfer = new Transfer(Thread.currentThread(), 1, new AtomicInteger());
        transfer.begin(DUE);
        transfer.abortIfOverdue(DUE);
        assertThat(Thread.interrupted()).isFalse();
        transfer.abortIfOverdue(DUE + 1);
        assertThat(Thread.interrupted()).isTrue();
        assertThat(transfer.end()).isFalse();
    }

    /// The watcher looks while transfers begin and end, which is what a busy connection does.
    @Test
    void a_transfer_within_its_deadline_is_not_interrupted() throws InterruptedException {
        Transfer transfer = new Transfer(Thread.currentThread(), 1, new AtomicInteger());
        Thread watcher =
                Thread.ofPlatform()
                        .start(() -> {
                            for (int look = 0; look < 3_000_000; look++) {
                                transfer.abortIfOverdue(DUE - 1);
                            }
                        });
        boolean intact = true;
        while (watcher.isAlive() && intact) {
            transfer.begin(DUE);
            intact = transfer.end();
        }
        boolean interrupted = Thread.interrupted();
        watcher.join();
        assertThat(intact && !interrupted).isTrue();
    }
}
