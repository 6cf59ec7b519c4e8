package io.tamada.pg;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dcs.Json;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.SystemId;
import io.tamada.ha.model.internal.ClusterRecord;
import io.tamada.ha.model.internal.StoredRecords;
import io.tamada.operations.protocol.RecordDocument;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClusterRecordFileTest {

    /// Users have files of this format, and members exchange it.
    private static final String RECORD =
            """
            {"system_identifier":"7400000000000000001",\
            "members":{"b":{"api_url":"http://b:8008/patroni","conn_url":"postgres://b:5432/postgres"}},\
            "leader":"b","timeline":2,"optime":5000,"acknowledged_lsn":4000,\
            "sync_leader":"b","sync_standbys":["a"],"quorum":0,\
            "sync_write":"9#1f","replaced_sync_writes":["7#2e"],\
            "config_write":"3#ab","replaced_config_writes":[]}\
            """;

    @TempDir private Path data;

    private ClusterRecord read(String record, String scope, String name, boolean unfinished)
            throws IOException {
        Files.writeString(
                data.resolve("tamada.cluster"),
                "{\"scope\":\"demo\",\"name\":\"a\",\"record\":" + record + "}");
        try (ClusterRecordFile file =
                new ClusterRecordFile(data, scope, MemberName.of(name), unfinished)) {
            return file.read().own();
        }
    }

    @Test
    void a_member_reads_its_own_record() throws IOException {
        ClusterRecord record = read(RECORD, "demo", "a", false);

        assertThat(record.progress().acknowledged()).isEqualTo(Lsn.of(4000));
        assertThat(Json.compact(RecordDocument.of(record))).isEqualTo(RECORD);
    }

    @Test
    void a_copy_and_an_unfinished_restore_have_no_record() throws IOException {
        assertThat(read(RECORD, "copy", "a", false)).isEqualTo(ClusterRecord.NONE);
        assertThat(read(RECORD, "demo", "b", false)).isEqualTo(ClusterRecord.NONE);
        assertThat(read(RECORD, "demo", "a", true)).isEqualTo(ClusterRecord.NONE);
    }

    @Test
    void a_restored_backup_has_no_record_but_a_clone_or_rewind_by_the_agent_keeps_it()
            throws IOException {
        Path label = data.resolve("backup_label");
        Files.writeString(label, "BACKUP METHOD: pg_rewind\n");
        assertThat(read(RECORD, "demo", "a", false)).isNotEqualTo(ClusterRecord.NONE);

        Files.writeString(label, "BACKUP METHOD: streamed\n");
        assertThat(read(RECORD, "demo", "a", false)).isEqualTo(ClusterRecord.NONE);

        Files.createFile(data.resolve("tamada.copied"));
        assertThat(read(RECORD, "demo", "a", false)).isNotEqualTo(ClusterRecord.NONE);
    }

    @Test
    void names_without_addresses_survive_a_restart() throws IOException {
        MemberName b = MemberName.of("b");
        ClusterRecord moved = read(RECORD, "demo", "a", false).withoutAddresses();

        String stored = Json.compact(RecordDocument.of(moved));

        assertThat(stored).contains("\"members\":{},");
        assertThat(read(stored, "demo", "a", false).members())
                .containsExactly(Map.entry(b, ClusterRecord.Address.UNKNOWN));
    }

    @Test
    void what_was_learned_is_stored_beside_the_own_record_and_ignored_in_a_copy()
            throws IOException {
        String later = RECORD.replace("\"timeline\":2", "\"timeline\":3");
        StoredRecords both =
                new StoredRecords(
                        read(RECORD, "demo", "a", false), read(later, "demo", "a", false));
        Files.createFile(data.resolve("PG_VERSION"));
        try (ClusterRecordFile file =
                new ClusterRecordFile(data, "demo", MemberName.of("a"), false)) {
            assertThat(file.read().learned()).as("in a file of release 0.7.0").isNull();

            file.save(both);
            file.write(new SystemId("7400000000000000001"));

            assertThat(file.read()).isEqualTo(both);
            assertThat(Files.readString(data.resolve("tamada.cluster")))
                    .as("the fields that release 0.7.0 reads")
                    .startsWith("{\"scope\":\"demo\",\"name\":\"a\",\"record\":" + RECORD + ",");

            Files.writeString(data.resolve("backup_label"), "BACKUP METHOD: streamed\n");
            assertThat(file.read()).isEqualTo(StoredRecords.NONE);
        }
    }

    @Test
    void a_damaged_record_is_ignored() throws IOException {
        for (String damaged :
                List.of(
                        RECORD.substring(0, 80),
                        "[]",
                        RECORD.replace("5000", "-1"),
                        RECORD.replace("\"quorum\":0", "\"quorum\":7"),
                        RECORD.replace("[\"a\"]", "[1]"),
                        RECORD.replace("\"leader\":\"b\"", "\"leader\":\"\""))) {
            assertThat(read(damaged, "demo", "a", false)).as(damaged).isEqualTo(ClusterRecord.NONE);
        }
    }
}
