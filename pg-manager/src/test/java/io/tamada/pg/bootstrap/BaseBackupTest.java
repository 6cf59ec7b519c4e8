package io.tamada.pg.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.port.TaskProgress;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class BaseBackupTest {

    @Test
    void the_progress_shows_the_rate_and_the_remaining_time() {
        List<String> told = new ArrayList<>();
        BaseBackup.ProgressParser meter = new BaseBackup.ProgressParser(TaskProgress.SILENT);
        told.add(meter.describe("    0/204800 kB (0%), 0/1 tablespace", 0));
        told.add(
                meter.describe(
                        " 102400/204800 kB (50%), 0/1 tablespace (...0000/base/5/1247)",
                        10_000_000_000L));
        assertThat(told).containsExactly("0% of 200 MB", "50% of 200 MB, 10.0 MB/s, 10 s left");
        assertThat(meter.describe("pg_basebackup: base backup completed", 0)).isNull();
    }
}
