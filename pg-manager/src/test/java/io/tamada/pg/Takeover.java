package io.tamada.pg;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.time.Deadline;
import io.tamada.pg.guard.Leases;
import io.tamada.pg.sql.Sql;
import io.tamada.testkit.internal.Eventually;
import io.tamada.testkit.internal.Waiter;
import java.io.IOException;
import java.nio.file.Files;
import java.sql.Connection;
import java.sql.SQLException;

/// A standby that takes over from a primary, and a client that stays connected to that primary.
public final class Takeover implements AutoCloseable {

    private final TestServer standby;
    private final Connection client;

    public Takeover(TestServer primary) throws IOException, SQLException {
        primary.sql("CREATE TABLE IF NOT EXISTS public.written (n int)");
        standby = new TestServer("successor", Files.createTempDirectory(primary.folder, "next"));
        standby.cloneAndStart(primary);
        client = primary.connect(primary.serverSettings().superuser);
        assertThat(commits()).as("the primary acknowledges commits").isTrue();
    }

    private boolean commits() {
        try {
            Sql.execute(client, "INSERT INTO public.written VALUES (1)");
            return true;
        } catch (SQLException e) {
            return false;
        }
    }

    /// Returns at the deadline, or at the first commit that fails.
    public void writeUntil(Deadline deadline) {
        Eventually.await(
                "a commit fails or the time is up", () -> !commits() || deadline.hasPassed());
    }

    /// Promotes the standby as soon as the lease has expired; from then on the old primary must not
    /// acknowledge a commit.
    public void assertFencedAfter(Deadline expiry) throws InterruptedException {
        Waiter.sleeping(expiry.source()).pause(expiry.atNanos());
        standby.succeed(new PostgresTask.Promote(Leases.held(), TestServer.PATIENCE));
        assertThat(commits())
                .as("the old primary acknowledges a commit after another member leads")
                .isFalse();
    }

    @Override
    public void close() throws SQLException {
        standby.close();
        client.close();
    }
}
