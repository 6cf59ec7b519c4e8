package io.tamada.pg.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.pg.os.OsProcess;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WalWaitDetectorTest {

    /// A request is written as `timeline/segment`.
    @ParameterizedTest
    @CsvSource({
        "replay of several segments,            1/5 1/6 1/7,         false",
        "one segment on two timelines,          2/5 1/5,             false",
        "checkpoint with an earlier redo point, 1/6 1/5 1/6,         false",
        "end of the WAL,                        1/5 1/6 1/6,         true",
        "end of the WAL on two timelines,       2/5 1/5 2/5,         true",
        "last record across two segments,       1/6 1/5 1/6 1/5 1/6, true",
        "more WAL after a wait,                 1/6 1/6 1/7,         false",
    })
    void only_a_recovery_that_has_run_out_of_wal_repeats_its_requests(
            String situation, String requests, boolean repeats) {
        WalWaitDetector wait = new WalWaitDetector();
        long pid = 0;
        for (String text : requests.split(" ", -1)) {
            OpenWal.Request request =
                    new OpenWal.Request(
                            new OsProcess(++pid, 0),
                            "0000000%c000000000000000%c".formatted(text.charAt(0), text.charAt(2)));
            // A slow request is sampled more than once.
            wait.record(request);
            wait.record(request);
        }

        assertThat(wait.repeats()).as(situation).isEqualTo(repeats);
    }
}
