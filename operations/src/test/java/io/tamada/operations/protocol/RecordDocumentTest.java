package io.tamada.operations.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dcs.Json;
import io.tamada.ha.model.internal.ClusterRecord;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RecordDocumentTest {

    /// Written by release 0.7.0.
    private static final String RELEASED =
            """
            {"system_identifier":"7412345678901234567","members":{"a":{"api_url":"http://a:8008/patroni","conn_url":"postgres://a:5432/postgres"},"b":{"api_url":"http://b:8008/patroni","conn_url":null}},\
            "leader":"a","timeline":3,"optime":50331976,"acknowledged_lsn":50331900,"sync_leader":"a","sync_standbys":["b"],"quorum":0,\
            "sync_write":"17","replaced_sync_writes":["12"],"config_write":"9","replaced_config_writes":[]}\
            """;

    @Test
    void a_released_record_survives_a_round_trip() {
        ClusterRecord record = RecordDocument.parse(Json.parse(RELEASED));

        assertThat(Json.compact(RecordDocument.of(record))).isEqualTo(RELEASED);
    }

    @Test
    void an_invalid_optional_field_does_not_invalidate_the_record() {
        String invalid =
                RELEASED.replace("50331900", "true").replace("\"conn_url\":null", "\"conn_url\":1");

        ClusterRecord record = RecordDocument.parse(Json.parse(invalid));

        assertThat(Json.compact(RecordDocument.of(record)))
                .isEqualTo(RELEASED.replace("50331900", "null"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"system_identifier", "members", "timeline", "sync_standbys", "quorum"})
    void a_record_with_a_missing_or_invalid_field_is_ignored(String field) {
        Map<String, @Nullable Object> document = Json.parseObject(RELEASED);

        document.remove(field);
        assertThat(RecordDocument.parse(document)).isEqualTo(ClusterRecord.NONE);
        document.put(field, true);
        assertThat(RecordDocument.parse(document)).isEqualTo(ClusterRecord.NONE);
    }
}
