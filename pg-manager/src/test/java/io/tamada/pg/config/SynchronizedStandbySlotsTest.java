package io.tamada.pg.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.model.ClusterSettings;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.PendingRestart;
import io.tamada.pg.settings.Parameters;
import io.tamada.pg.sql.PgVersion;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SynchronizedStandbySlotsTest {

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
    void the_slots_are_those_of_the_synchronous_standbys(String names, String slots) {
        assertThat(SynchronizedStandbySlots.of(names, List.of(), null)).isEqualTo(slots);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    __patroni_strict_sync_replica_placeholder__ | ''
                    ANY 1 (a,"db-2")                            | a
                    ANY 1 (a,b)                                 | a,b
                    """)
    void a_standby_omits_its_own_slot_and_the_placeholder(String names, String slots) {
        assertThat(SynchronizedStandbySlots.of(names, List.of(), MemberName.of("db-2")))
                .isEqualTo(slots);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    ANY 1 (a,b)   | b   | a
                    ANY 1 (a,b)   | a b | b
                    ANY 2 (a,b,c) | c a | a,b
                    ANY 1 (a,b)   | x   | a,b
                    2 (a,b)       | a   | a,b
                    """)
    void standbys_that_are_behind_are_left_out_as_long_as_a_quorum_remains(
            String names, String behind, String slots) {
        assertThat(SynchronizedStandbySlots.of(names, List.of(behind.split(" ", -1)), null))
                .isEqualTo(slots);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    # version | slot  | managed | parameter                  | in the base file           | value
                    17.7      | true  |         |                            |                            | b
                    17.6      | true  |         |                            |                            |
                    17.6      | true  | true    |                            |                            | b
                    18.0      | true  |         |                            |                            |
                    18.1      | true  |         |                            |                            | b
                    19.0      | true  |         |                            |                            | b
                    16        | true  |         |                            |                            |
                    17.7      | false |         |                            |                            |
                    17.7      | false |         | sync_replication_slots     |                            | b
                    17.7      | false |         |                            | sync_replication_slots     | b
                    17.7      | true  | false   |                            |                            |
                    17.7      | true  |         | synchronized_standby_slots |                            | on
                    17.7      | true  |         |                            | synchronized_standby_slots |
                    17.7      | false | true    | synchronized_standby_slots |                            | b
                    """)
    void consumers_wait_by_default_unless_the_user_has_a_list_of_their_own(
            String version,
            boolean slot,
            @Nullable Boolean managed,
            @Nullable String parameter,
            @Nullable String inherited,
            @Nullable String value) {
        Map<String, Object> dynamic = new HashMap<>(Map.of("synchronous_mode", true));
        if (slot) {
            dynamic.put("slots", Map.of("feed", Map.of("database", "app", "plugin", "pgoutput")));
        }
        if (managed != null) {
            dynamic.put("manage_synchronized_standby_slots", managed);
        }
        Map<String, String> own = new HashMap<>(Map.of("synchronous_standby_names", "b"));
        if (parameter != null) {
            own.put(parameter, "on");
        }

        Parameters result =
                SynchronizedStandbySlots.managed(
                        new Parameters(own, PendingRestart.NONE, List.of()),
                        name -> name.equals(inherited) ? "on" : null,
                        ClusterSettings.of(ConfigDocument.of(dynamic)),
                        PgVersion.parse(version),
                        List.of(),
                        null);

        assertThat(result.values().get("synchronized_standby_slots")).isEqualTo(value);
    }
}
