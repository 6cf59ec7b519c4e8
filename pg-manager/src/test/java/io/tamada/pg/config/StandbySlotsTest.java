package io.tamada.pg.config;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StandbySlotsTest {

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    ''                                                  | ''
                    n2                                                  | n2
                    "Db-1.example"                                      | db_1_example
                    2 (a,"b-1")                                         | a,b_1
                    ANY 1 ("any", b)                                    | any,b
                    ANY 1 (__patroni_strict_sync_replica_placeholder__) | __patroni_strict_sync_replica_placeholder__
                    *                                                   | __patroni_strict_sync_replica_placeholder__
                    """)
    void theSlotsAreThoseOfTheSynchronousStandbys(String names, String slots) {
        assertThat(StandbySlots.of(names)).isEqualTo(slots);
    }
}
