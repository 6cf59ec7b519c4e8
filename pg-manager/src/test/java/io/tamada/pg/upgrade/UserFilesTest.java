package io.tamada.pg.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.pg.format.DataDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class UserFilesTest {

    @Test
    void files_that_describe_the_old_server_are_not_carried_over(
            @TempDir Path old, @TempDir Path next) throws IOException {
        List<String> carried =
                List.of(
                        "server.key",
                        "postgresql.conf",
                        "pg_hba.conf.backup",
                        "patroni.dynamic.json",
                        "tamada.slots",
                        "tamada.yml");
        List<String> left =
                List.of(
                        "postmaster.pid",
                        "backup_label.old",
                        "standby.signal",
                        ".s.PGSQL.5432.lock",
                        "postgresql.started.json",
                        "tamada.history",
                        "tamada.origin",
                        "tamada.upgrade");
        for (String name : Stream.concat(carried.stream(), left.stream()).toList()) {
            Files.createFile(old.resolve(name));
        }

        UserFiles.carryOver(old, next);

        assertThat(DataDirectory.names(next, _ -> true))
                .containsExactlyInAnyOrderElementsOf(carried);
    }
}
