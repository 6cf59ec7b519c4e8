package io.tamada.pg.task;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.port.PostgresTask;
import io.tamada.pg.ServerFixture;
import io.tamada.pg.TestServer;
import io.tamada.pg.guard.Leases;
import io.tamada.testkit.internal.Freezer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The lease is lost while a server that was told to promote still replays.
@Tag("integration")
class WithdrawnPromotionTest extends ServerFixture {

    @Test
    void the_server_is_stopped_before_it_accepts_writes() throws Exception {
        TestServer one = server("one");
        TestServer two = server("two");
        one.bootstrap(two);
        Freezer.freeze(startupProcess(two));

        PostgresTask promote = new PostgresTask.Promote(Leases.held(), TestServer.PATIENCE);
        Thread promotion = Thread.ofPlatform().start(() -> two.run(promote));
        Path order = two.data().resolve("promote");
        TestServer.awaitTrue("the order", () -> Files.exists(order));
        promotion.interrupt();
        promotion.join();

        assertThat(two.stopped().crashed()).isTrue();
    }

    /// The process that replays.
    private static ProcessHandle startupProcess(TestServer server) {
        return ProcessHandle.of(server.postmasterPid())
                .orElseThrow()
                .children()
                .filter(child -> title(child).contains("startup"))
                .findFirst()
                .orElseThrow();
    }

    private static String title(ProcessHandle process) {
        try {
            return Files.readString(Path.of("/proc", Long.toString(process.pid()), "cmdline"));
        } catch (IOException e) {
            return "";
        }
    }
}
