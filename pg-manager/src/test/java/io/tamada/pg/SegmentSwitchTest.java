package io.tamada.pg;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.model.Lsn;
import io.tamada.ha.port.OrderResult;
import io.tamada.ha.port.PostgresOrder;
import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.port.PostgresTask.Stop.Mode;
import io.tamada.ha.port.PostgresTask.Stop.Reason;
import io.tamada.pg.process.OsProcess;
import io.tamada.pg.process.Signal;
import io.tamada.pg.sql.OldNames;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A handover leaves little of the current WAL segment for the standbys to receive again.
@Tag("integration")
class SegmentSwitchTest extends ServerFixture {

    private static final long SEGMENT = 16 << 20;

    private TestServer one;
    private TestServer two;

    @BeforeEach
    void start() {
        one = server("one");
        two = server("two");
        one.bootstrap(two);
    }

    @Test
    void aFullSegmentIsEndedOnlyIfCommitsWaitForAStandby() {
        long segment = fill(12 << 20);
        assertThat(stop().value() / SEGMENT).isEqualTo(segment);

        restartWithSynchronousStandby();
        Lsn end = stop();
        assertThat(end.value() / SEGMENT).isEqualTo(segment + 1);
        two.await("the shutdown checkpoint", _ -> two.standby().position().isAfter(end));

        restartWithSynchronousStandby();
        assertThat(stop().value() / SEGMENT).isEqualTo(segment + 1);
    }

    @Test
    void anAgentThatExitsEndsTheSegmentAndARestartDoesNot() {
        long segment = fill(12 << 20);
        makeSynchronous();
        one.succeed(new PostgresTask.Restart(null, TestServer.PATIENCE));
        assertThat(one.primary().position().value() / SEGMENT).isEqualTo(segment);

        makeSynchronous();
        assertThat(stop(Reason.SHUTDOWN).value() / SEGMENT).isEqualTo(segment + 1);
    }

    @Test
    void aFrozenStandbyDoesNotPreventTheShutdown() {
        long segment = fill(15 << 20);
        makeSynchronous();
        OsProcess receiver = two.process("SELECT pid FROM pg_stat_wal_receiver");
        receiver.signal(Signal.STOP);
        try {
            assertThat(stop().value() / SEGMENT).isEqualTo(segment + 1);
        } finally {
            receiver.signal(Signal.CONT);
        }
    }

    /// @return the number of the segment
    private long fill(int bytes) {
        one.sql(OldNames.in(one.primary().server().version(), "SELECT pg_switch_wal()"));
        String message = "SELECT pg_logical_emit_message(true, 'fill', repeat('x', " + bytes + "))";
        return Lsn.parse(one.sql(message)).value() / SEGMENT;
    }

    private void restartWithSynchronousStandby() {
        one.succeed(new PostgresTask.StartPrimary(TestServer.PATIENCE));
        makeSynchronous();
    }

    private void makeSynchronous() {
        one.configure(Map.of("synchronous_mode", true));
        assertThat(one.apply(new PostgresOrder.SetSynchronousStandbys("two")))
                .isEqualTo(OrderResult.DONE);
        TestServer.awaitTrue(
                "a synchronous standby",
                () -> one.sql("SELECT min(sync_state) FROM pg_stat_replication").equals("sync"));
    }

    /// @return the position of the shutdown checkpoint
    private Lsn stop() {
        return stop(Reason.SWITCHOVER);
    }

    private Lsn stop(Reason reason) {
        one.succeed(new PostgresTask.Stop(Mode.FAST, true, null, reason));
        return Objects.requireNonNull(one.stopped().control()).checkpoint();
    }
}
