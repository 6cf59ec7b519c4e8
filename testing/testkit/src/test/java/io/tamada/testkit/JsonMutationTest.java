package io.tamada.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;

import io.tamada.dcs.Json;
import io.tamada.dcs.JsonException;
import io.tamada.dcs.KeyValueStore;
import io.tamada.dcs.codec.ClusterCodec;
import io.tamada.ha.model.Revision;
import io.tamada.testkit.internal.Mutations;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JsonMutationTest {

    private static List<String> problems(String key, String value) {
        return ClusterCodec.decode(
                        List.of(new KeyValueStore.Entry(key, value, Revision.of(1), null)))
                .problems();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    config    | {"ttl":30,"postgresql":{"parameters":{"work_mem":"4MB","x":1.5}},"slots":{"s":null}}
                    status    | {"optime":67108960,"slots":{"a":67108864},"retain_slots":["a","b"]}
                    sync      | {"leader":"a","quorum":1,"sync_standby":"b,c"}
                    failover  | {"leader":"a","member":"b","scheduled_at":"2026-11-23T18:03:47.198008+00:00"}
                    history   | [[1,67108960,"no recovery target specified","2026-11-23T18:03:47+00:00","a"]]
                    failsafe  | {"a":"http://10.0.0.1:8008/patroni","b":"https://[::1]:8008/patroni"}
                    members/a | {"conn_url":"postgres://10.0.0.1:5432/postgres","api_url":"http://10.0.0.1:8008/patroni",\
                    "state":"running","role":"replica","version":"4.0.7","xlog_location":67108960,"timeline":2,\
                    "tags":{"failover_priority":2},"scheduled_restart":{"schedule":"2026-11-23T18:03:47+00:00"}}
                    """)
    void a_damaged_value_is_a_problem_of_its_key_and_never_an_exception(String key, String sample)
            throws Exception {
        assertThat(problems(key, sample)).isEmpty();
        Mutations.check(
                sample.getBytes(UTF_8),
                1_000,
                JsonException.class,
                input -> {
                    String text = new String(input, UTF_8);
                    assertThatNoException()
                            .isThrownBy(() ->
                                    assertThat(problems(key, text))
                                            .allMatch(problem -> problem.startsWith(key + ":")));
                    Object tree = Json.parse(text);
                    assertThat(Json.parse(Json.compact(tree))).isEqualTo(tree);
                });
    }
}
