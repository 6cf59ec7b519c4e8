package io.tamada.pg.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.model.MemberName;
import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.internal.SideFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StartRecordTest {

    private static final MemberName NAME = MemberName.of("a");

    /// In the format of release 0.7.0, which has no `pg_hosts`.
    private static final String RELEASED =
            """
            {"member":"a","started":{"parameters":{"port":"5432"},"pg_hba":["local all all peer"],"pg_ident":null,"custom_conf":null},\
            "fallback":{"failed":{"parameters":{"port":"5432","shared_buffers":"9TB"},"pg_hba":null,"pg_ident":null,"custom_conf":null},\
            "reason":"no memory","settings":["shared_buffers"]}}\
            """;

    @TempDir Path folder;

    @Test
    void a_released_record_survives_a_round_trip() throws IOException {
        DataDirectory data = new DataDirectory(folder);
        Path file = Files.writeString(SideFile.START_RECORD.of(folder), RELEASED);

        Objects.requireNonNull(StartRecord.read(data, NAME)).write(data, NAME);

        assertThat(file)
                .hasContent(RELEASED.replace("\"custom_conf", "\"pg_hosts\":null,\"custom_conf"));
    }

    @Test
    void the_record_of_another_member_is_recognized_whatever_else_it_has() throws IOException {
        DataDirectory data = new DataDirectory(folder);
        Files.writeString(SideFile.START_RECORD.of(folder), "{\"member\":\"b\",\"started\":1}");

        assertThat(StartRecord.belongsToAnotherMember(data, NAME)).isTrue();
        assertThat(StartRecord.read(data, NAME)).isNull();
    }
}
