package io.tamada.pg.replication;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CommitReleaseTest {

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    # primary | named | checkpointer has read | commits wait | writes | step
                    false     | false | false                 | true         | 0      | DONE
                    false     | true  | true                  | true         | 0      | DONE
                    true      | true  | true                  | false        | 0      | DONE
                    true      | true  | true                  | true         | 0      | WRITE_WAL
                    true      | true  | false                 | true         | 7      | WRITE_WAL
                    true      | true  | false                 | true         | 8      | DONE
                    true      | false | true                  | true         | 0      | DONE
                    true      | false | false                 | true         | 8      | CANCEL_WAITS
                    true      | false | false                 | false        | 0      | CANCEL_WAITS
                    """)
    void only_commits_that_no_longer_need_to_wait_are_released(
            boolean primary,
            boolean named,
            boolean read,
            boolean waiting,
            int writes,
            CommitRelease step) {
        assertThat(
                        CommitRelease.next(
                                new CommitRelease.Facts(primary, named, read, waiting), writes))
                .isEqualTo(step);
    }
}
