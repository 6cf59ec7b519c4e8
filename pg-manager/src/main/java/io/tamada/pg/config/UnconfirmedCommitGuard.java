package io.tamada.pg.config;

import io.tamada.ha.model.Upstream;
import io.tamada.io.file.InputReader;
import io.tamada.pg.config.file.DecodingGate;
import io.tamada.pg.format.ControlFile;
import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.format.SlotState;
import io.tamada.pg.server.PgInstance;
import io.tamada.pg.sql.SqlProbe;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// Keeps a former primary from sending logical consumers the commits that no standby has confirmed.
///
/// PostgreSQL ignores `synchronized_standby_slots` in recovery. A former primary that starts as a
/// standby therefore refuses logical consumers until it is promoted again or gets an upstream. It
/// gets an upstream only when its data is on the leader's timeline history.
final class UnconfirmedCommitGuard {

    private final PgInstance instance;
    private final DecodingGate gate;

    /// Whether the last probe showed that the server refuses logical consumers unnecessarily: it is
    /// a primary, it streams from a server that has all its WAL, or it has no failover slots.
    private volatile boolean blockUnnecessary;

    UnconfirmedCommitGuard(PgInstance instance) {
        this.instance = instance;
        gate = new DecodingGate(instance.data());
    }

    /// Called before `postgresql.conf` is written for the start of a standby.
    ///
    /// @param upstream null if the upstream in the files is kept
    /// @param control null if it could not be read
    void beforeStart(
            RenderedConfig content,
            @Nullable Upstream upstream,
            ControlFile.@Nullable ControlFileContent control)
            throws IOException, InterruptedException {
        blockUnnecessary = false;
        boolean wasPrimary = control == null || control.control().state().wasPrimary();
        boolean holdsBack =
                (upstream == null || upstream.isNone())
                        && content.version().atLeast(170_000)
                        && (gate.isBlocking()
                                || (upstream != null
                                        && wasPrimary
                                        && hasLogicalSlot()
                                        && consumersWait(content)));
        if (holdsBack && instance.programs().hasParameter(DecodingGate.PARAMETER)) {
            gate.block();
        } else {
            gate.unblock();
        }
    }

    /// Called before `postgresql.conf` is written for the running server.
    ///
    /// @param follows whether the server is being given an upstream
    void beforeRewrite(boolean follows) throws IOException {
        if (follows || blockUnnecessary) {
            gate.unblock();
        }
    }

    /// Records the result of a probe.
    ///
    /// @return true if the server refuses consumers unnecessarily, which ends when its files are
    ///   rewritten
    boolean onProbe(SqlProbe.Facts facts) {
        SqlProbe.Recovery recovery = facts.recovery();
        SqlProbe.Receiver receiver = recovery.receiver();
        // A WAL receiver starts at the beginning of a segment, so it can stream from an upstream
        // that lacks the rest of that segment. If the local WAL ends at the segment's beginning,
        // only the upstream's own position shows whether it has all of it.
        boolean streams =
                receiver != null
                        && receiver.status().equals("streaming")
                        && !recovery.received().isBefore(recovery.replayed())
                        && receiver.sourceEnd() != null
                        && !receiver.sourceEnd().isBefore(recovery.replayed());
        blockUnnecessary =
                "".equals(facts.slots().outputPlugins())
                        && (!facts.standby()
                                || streams
                                || facts.slots().withFailoverOption().isEmpty())
                        && instance.files().includesDecodingGate();
        return blockUnnecessary;
    }

    private boolean hasLogicalSlot() throws IOException {
        for (Path slot : DataDirectory.entries(instance.data().file("pg_replslot"))) {
            Path state = slot.resolve("state");
            if (Files.exists(state) && new SlotState(InputReader.storedBytes(state)).isLogical()) {
                return true;
            }
        }
        return false;
    }

    private boolean consumersWait(RenderedConfig content) throws IOException, InterruptedException {
        return content.parameters().values().containsKey(SynchronizedStandbySlots.NAME)
                || !instance.programs()
                        .configured(instance.files().conf(), SynchronizedStandbySlots.NAME)
                        .isEmpty();
    }
}
