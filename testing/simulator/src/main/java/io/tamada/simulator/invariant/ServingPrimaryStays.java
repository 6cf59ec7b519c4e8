package io.tamada.simulator.invariant;

import io.tamada.ha.upgrade.UpgradeRecord;
import io.tamada.simulator.world.PostgresServer;
import java.util.function.BooleanSupplier;

/// Invariant 9: a primary that serves its clients is not stopped because its agent cannot log in.
public final class ServingPrimaryStays extends Watching {

    private final BooleanSupplier quiet;

    /// @param quiet whether there is no other current or recent fault
    public ServingPrimaryStays(Judgement judgement, BooleanSupplier quiet) {
        super(judgement);
        this.quiet = quiet;
    }

    @Override
    public void stopsServing(PostgresServer server) {
        if (server.locksAgentOut() && quiet.getAsBoolean() && !isChangingVersion()) {
            violated(
                    server.machine().name()
                            + " was stopped only because its agent could not log in");
        }
    }

    private boolean isChangingVersion() {
        UpgradeRecord upgrade = judgement().upgrade();
        return upgrade != null
                && (upgrade.phase() == UpgradeRecord.Phase.STOPPING
                        || upgrade.phase().isTakeover());
    }
}
