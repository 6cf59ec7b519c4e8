package io.tamada.pg.archive;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.port.PostgresTask;
import io.tamada.pg.ServerFixture;
import io.tamada.pg.TestServer;
import io.tamada.pg.guard.Leases;
import io.tamada.testkit.internal.ManualTime;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("integration")
class StagingDirectoryTest extends ServerFixture {

    @Test
    void a_command_without_the_path_placeholder_does_not_archive_the_wrong_file() throws Exception {
        Path repository = folder.resolve("repository");
        TestServer one =
                server(
                        "one",
                        Map.of(
                                "parameters",
                                parameters(
                                        Map.of(
                                                "archive_mode",
                                                "on",
                                                "archive_command",
                                                "cp pg_wal/%f " + repository + "/%f"))));
        one.bootstrap();
        String segment = one.sql("SELECT pg_walfile_name(pg_switch_wal())");
        assertThat(one.manager.fence(one.soon())).isTrue();
        var site = one.site();
        Path local = site.data.walDirectory().resolve(segment);
        Spool.of(site.data, site.control).add(List.of(local));
        Files.delete(site.data.walDirectory().resolve("archive_status/" + segment + ".ready"));
        byte[] rewound = Files.readAllBytes(local);
        rewound[rewound.length - 1] ^= 1;
        Files.delete(local);
        Files.write(local, rewound);
        Files.createDirectory(repository);

        try (Archive archive = TestArchive.of(one, new ManualTime())) {
            archive.handedOver();
            assertThat(archive.finish().orElseThrow().text()).contains("%p");
        }

        assertThat(repository.resolve(segment)).doesNotExist();
    }

    @Test
    void a_rewind_writes_through_no_link_that_a_killed_agent_has_left() throws Exception {
        TestServer one = server("one", Map.of());
        TestServer two = server("two", Map.of());
        one.bootstrap(two);
        two.succeed(new PostgresTask.Promote(Leases.held(), TestServer.PATIENCE));
        two.sql("CHECKPOINT");
        one.sql("CREATE TABLE public.diverged ()");
        one.succeed(FAST);
        Path other = Files.writeString(folder.resolve("other"), "in use");
        String left = "pg_wal/tamada.outgoing-000000010000000000000001";
        Files.createLink(Files.createDirectory(one.data().resolve(left)).resolve("file"), other);
        Files.writeString(Files.createDirectory(two.data().resolve(left)).resolve("file"), "stale");

        one.succeed(new PostgresTask.Rewind(two.upstream()));

        assertThat(other).hasContent("in use");
    }
}
