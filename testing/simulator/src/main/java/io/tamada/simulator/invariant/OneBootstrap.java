package io.tamada.simulator.invariant;

import io.tamada.ha.model.SystemId;
import io.tamada.ha.upgrade.UpgradeRecord;
import io.tamada.simulator.world.Branch;
import io.tamada.simulator.world.DataDirectory;
import io.tamada.simulator.world.PostgresServer;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A cluster is bootstrapped once: all acknowledged commits have the same system identifier, which
/// `/initialize` holds from then on. Only a major upgrade or its rollback changes it.
public final class OneBootstrap extends Watching {

    private @Nullable SystemId born;

    public OneBootstrap(Judgement judgement) {
        super(judgement);
        world().store().observe(this::storeChanged);
    }

    /// While `/initialize` identifies no cluster, a member with an empty disk may bootstrap
    /// another.
    private void storeChanged(String key, @Nullable String value) {
        UpgradeRecord upgrade = key.equals("initialize") ? judgement().upgrade() : null;
        if (upgrade != null
                && (upgrade.phase() == UpgradeRecord.Phase.OPENING || upgrade.phase().isTakeover())
                && Stream.of(upgrade.plan().oldId(), upgrade.newId())
                        .anyMatch(id -> String.valueOf(id).equals(value))) {
            born = new SystemId(Objects.requireNonNull(value));
        }
        SystemId cluster = born;
        boolean lost = value == null && judgement().wasStoreJustRestored();
        if (cluster != null
                && key.equals("initialize")
                && !cluster.value().equals(value)
                && !lost) {
            violated(
                    "/initialize became "
                            + (value == null ? "absent" : "'" + value + "'")
                            + ", but the cluster's system identifier is "
                            + cluster);
        }
    }

    @Override
    public void acknowledged(PostgresServer server, Branch branch, long position) {
        DataDirectory data = server.disk();
        if (data == null) {
            return;
        }
        if (born == null) {
            // Clients may write before the bootstrap is complete, and a failed one is discarded.
            if (world().store().value("leader") != null) {
                born = data.systemId();
            }
        } else if (!born.equals(data.systemId())) {
            violated(
                    server.machine().name()
                            + " accepts writes with system identifier "
                            + data.systemId()
                            + ", but the cluster's is "
                            + born);
        }
    }
}
