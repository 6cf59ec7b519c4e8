package io.tamada.simulator.invariant;

import io.tamada.ha.upgrade.UpgradeRecord;
import io.tamada.ha.upgrade.UpgradeRecord.Phase;
import io.tamada.simulator.world.DataDirectory;
import io.tamada.simulator.world.Machine;
import io.tamada.simulator.world.PostgresServer;

/// In any replication mode, the upgraded primary starts with every acknowledged commit. The two
/// versions never accept writes at once, not even in a pause.
public final class UpgradeLosesNothing extends Watching {
    public UpgradeLosesNothing(Judgement judgement) {
        super(judgement);
    }

    @Override
    public void becameWritable(PostgresServer server) {
        UpgradeRecord record = judgement().upgrade();
        DataDirectory data = server.disk();
        if (record == null || data == null) {
            return;
        }
        String missing =
                record.phase() == Phase.OPENING
                        ? judgement().missingFrom(data.branch(), data.position())
                        : null;
        if (missing != null) {
            violated(server.machine().name() + " was upgraded without " + missing);
        }
        for (Machine other : world().machines()) {
            DataDirectory theirs = other.postgres().disk();
            if (theirs != null
                    && other.postgres().isWritable()
                    && !theirs.systemId().equals(data.systemId())) {
                violated(
                        server.machine().name()
                                + " and "
                                + other.name()
                                + " accept writes with different versions");
            }
        }
    }
}
