package io.tamada.pg.rewind;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.port.PostgresOrder;
import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.port.TaskResult;
import io.tamada.pg.Leases;
import io.tamada.pg.Scripts;
import io.tamada.pg.TestServer;
import io.tamada.pg.UnpackedServer;
import io.tamada.pg.server.PostgresInstance;
import io.tamada.pg.sql.ServerAddress;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
class LostTransactionReportTest {

    @TempDir Path folder;

    @Test
    void nothingIsUndoneWhileItIsNotKnownWhatIsToBeKept() throws IOException {
        try (TestServer one = new TestServer("one", folder);
                TestServer two = new TestServer("two", folder)) {
            one.bootstrap(two);
            Path control = Scripts.write(folder, "pg_controldata", "exit 1");
            two.section.putAll(
                    Map.of(
                            "keep_diverged_wal",
                            folder.resolve("kept").toString(),
                            "bin_dir",
                            UnpackedServer.ofThisMachine().toString(),
                            "bin_name",
                            Map.of("pg_controldata", control.toString())));
            two.restartAgent();

            assertThat(two.run(new PostgresTask.Rewind(one.upstream())))
                    .isInstanceOfSatisfying(
                            TaskResult.Failed.class,
                            failed -> {
                                assertThat(failed.problem()).contains("keep_diverged_wal");
                                assertThat(failed.retry()).isTrue();
                            });
        }
    }

    /// Whoever reads that none is lost doesn't look any further.
    @Test
    void whatCanNotBeReadIsNotTakenForNothing() throws IOException {
        try (TestServer one = new TestServer("one", folder);
                TestServer two = new TestServer("two", folder)) {
            one.bootstrap(two);
            two.apply(new PostgresOrder.Follow(Upstream.none(), false));
            two.await("detached", s -> s instanceof LocalPostgres.Standby b && !b.isStreaming());
            one.sql("CREATE TABLE public.lost AS SELECT 1 AS x");
            two.succeed(new PostgresTask.Promote(Leases.held(), TestServer.PATIENCE));
            one.succeed(
                    new PostgresTask.Stop(
                            PostgresTask.Stop.Mode.FAST,
                            false,
                            null,
                            PostgresTask.Stop.Reason.SHUTDOWN));
            PostgresInstance site = one.site();
            ServerAddress source = two.site().localAddress(false);

            assertThat(sentence(site, source)).startsWith("1 committed transactions were lost");

            try (DirectoryStream<Path> log =
                    Files.newDirectoryStream(site.data.walDirectory(), "0*")) {
                for (Path file : log) {
                    Files.delete(file);
                }
            }
            assertThat(sentence(site, source))
                    .startsWith("it is unknown")
                    .contains("could not find");
        }
    }

    private static String sentence(PostgresInstance site, ServerAddress source) throws IOException {
        try {
            return Objects.requireNonNull(LostTransactionReport.save(site, source, true))
                    .sentence();
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }
}
