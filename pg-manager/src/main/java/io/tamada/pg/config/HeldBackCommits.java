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
/// PostgreSQL ignores `synchronized_standby_slots` in recovery. So such a server refuses them until
/// it is promoted again or gets an upstream, which it does only on the leader's history.
final class HeldBackCommits {

    private final PgInstance instance;
    private final DecodingGate gate;

    /// Whether the running server was seen streaming from one that has all its WAL, or without a
    /// slot whose consumer waits for standbys.
    private volatile boolean needless;

    HeldBackCommits(PgInstance instance) {
        this.instance = instance;
        gate = new DecodingGate(instance.data());
    }

    /// Called before `postgresql.conf` is written for the start of a standby.
    ///
    /// @param upstream null if it is the one in the files
    /// @param control null if it could not be read
    void beforeStart(
            Content content, @Nullable Upstream upstream, ControlFile.@Nullable Read control)
            throws IOException, InterruptedException {
        needless = false;
        boolean wasPrimary = control == null || control.control().state().wasPrimary();
        boolean holdsBack =
                (upstream == null || upstream.isNone())
                        && content.version().atLeast(170_000)
                        && (gate.isClosed()
                                || (upstream != null
                                        && wasPrimary
                                        && hasLogicalSlot()
                                        && consumersWait(content)));
        if (holdsBack && instance.programs().hasParameter(DecodingGate.PARAMETER)) {
            gate.close();
        } else {
            gate.open();
        }
    }

    /// Called before `postgresql.conf` is written for the running server.
    ///
    /// @param follows whether it is given an upstream
    void beforeRewrite(boolean follows) throws IOException {
        if (follows || needless) {
            gate.open();
        }
    }

    /// Takes note of a probe.
    ///
    /// @return true if the server refuses consumers without need, until its files are rewritten
    boolean answered(SqlProbe.Facts facts) {
        SqlProbe.Recovery recovery = facts.recovery();
        SqlProbe.Receiver receiver = recovery.receiver();
        // A receiver starts at the beginning of a segment, so it also streams from an upstream that
        // lacks the rest of it. If the WAL ends there, only the upstream's own position tells.
        boolean streams =
                receiver != null
                        && receiver.status().equals("streaming")
                        && !recovery.received().isBefore(recovery.replayed())
                        && receiver.sourceEnd() != null
                        && !receiver.sourceEnd().isBefore(recovery.replayed());
        needless =
                "".equals(facts.slots().outputPlugins())
                        && (!facts.standby()
                                || streams
                                || facts.slots().withFailoverOption().isEmpty())
                        && instance.files().includesDecodingGate();
        return needless;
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

    private boolean consumersWait(Content content) throws IOException, InterruptedException {
        return content.parameters().values().containsKey(StandbySlots.NAME)
                || !instance.programs()
                        .configured(instance.files().conf(), StandbySlots.NAME)
                        .isEmpty();
    }
}
