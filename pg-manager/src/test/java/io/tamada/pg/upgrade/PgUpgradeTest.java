package io.tamada.pg.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tamada.ha.port.PostgresTask.Stop;
import io.tamada.ha.upgrade.UpgradeRecord;
import io.tamada.pg.TestServer;
import io.tamada.pg.UnpackedServer;
import io.tamada.pg.sql.Sql;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("integration")
@Tag("full")
class PgUpgradeTest {

    /// The background worker of `pg_prewarm` writes this file when its server stops.
    private static final String WORKERS_FILE = "autoprewarm.blocks";

    @TempDir private Path folder;

    private static Installation programs(int version) {
        return new Installation(
                Path.of(String.valueOf(UnpackedServer.settings("" + version).get("bin_dir"))));
    }

    @ParameterizedTest
    @CsvSource({"13, 16", "18, 19"})
    void no_background_worker_runs_and_the_page_format_is_kept(int from, int to) throws Exception {
        Map<String, Object> settings = new HashMap<>(UnpackedServer.settings("" + from));
        settings.put(
                "parameters",
                Map.of(
                        "unix_socket_directories",
                        folder.toString(),
                        "shared_preload_libraries",
                        "pg_prewarm"));
        Path next = folder.resolve("new");
        try (TestServer old = new TestServer("old", folder, settings)) {
            old.bootstrap();
            String user;
            try (Connection server = old.manager.connect("postgres", TestServer.PATIENCE)) {
                var target = new UpgradeRecord.Programs(to, programs(to).binDir().toString());
                user =
                        UpgradeTargetCluster.create(
                                old.site().settings, server, target, next, null, false);
            }
            old.succeed(new Stop(Stop.Mode.FAST, false, null, Stop.Reason.UPGRADE));
            Files.delete(old.data().resolve(WORKERS_FILE));
            Map<String, String> before = new HashMap<>(programs(from).control(old.data()));

            new PgUpgrade(
                            old.site().settings,
                            old.site().logins,
                            programs(from).binDir(),
                            programs(to),
                            next,
                            user)
                    .convert();

            assertThat(old.data().resolve(WORKERS_FILE)).doesNotExist();
            assertThat(next.resolve(WORKERS_FILE)).doesNotExist();
            assertThat(next.resolve("pg_upgrade_output.d")).doesNotExist();
            Map<String, String> after = programs(to).control(next);
            PageFormat.requireSame(before, after);
            before.put("Data page checksum version", "0");
            assertThatThrownBy(() -> PageFormat.requireSame(before, after))
                    .hasMessageContaining("checksum");
        }
    }

    @Test
    void the_check_names_the_indexes_that_a_new_unicode_version_affects() throws Exception {
        Path next = folder.resolve("new");
        try (TestServer old = new TestServer("old", folder, UnpackedServer.settings("18"))) {
            old.bootstrap();
            old.sql("CREATE DATABASE shop TEMPLATE template0 ENCODING UTF8");
            String user;
            try (Connection server = old.manager.connect("shop", TestServer.PATIENCE)) {
                Sql.execute(
                        server,
                        "CREATE TABLE public.people (name text COLLATE pg_c_utf8); CREATE UNIQUE INDEX people_name ON public.people (lower(name))");
                var target = new UpgradeRecord.Programs(19, programs(19).binDir().toString());
                user =
                        UpgradeTargetCluster.create(
                                old.site().settings, server, target, next, null, false);
            }

            List<UpgradeWarning> warnings =
                    new PgUpgrade(
                                    old.site().settings,
                                    old.site().logins,
                                    programs(18).binDir(),
                                    programs(19),
                                    next,
                                    user)
                            .check();

            assertThat(warnings)
                    .map(UpgradeWarning::finding)
                    .singleElement()
                    .satisfies(remark -> {
                        assertThat(remark.isCritical()).isFalse();
                        assertThat(remark.message()).contains("Unicode", "shop public.people_name");
                        assertThat(remark.remedy()).contains("REINDEX");
                    });
        }
    }
}
