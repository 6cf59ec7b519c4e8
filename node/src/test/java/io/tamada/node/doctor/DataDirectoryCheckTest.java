package io.tamada.node.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.pg.os.OwnUser;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DataDirectoryCheckTest {

    @Test
    void only_the_owner_may_use_a_data_directory(@TempDir Path data) throws IOException {
        assertThat(DataDirectoryCheck.otherOwner(data, OwnUser.id())).isEmpty();
        assertThat(DataDirectoryCheck.otherOwner(data, OwnUser.id() + 1))
                .hasValueSatisfying(
                        found -> assertThat(found.message()).contains("is owned by another user"));
    }
}
