package io.tamada.simulator.world;

import io.tamada.ha.model.SystemId;
import io.tamada.ha.upgrade.DataOffer;
import io.tamada.ha.upgrade.LocalState;
import io.tamada.ha.upgrade.Stage;
import io.tamada.ha.upgrade.UpgradeRecord;
import io.tamada.ha.upgrade.UpgradeRecord.Checkpoint;
import io.tamada.ha.upgrade.UpgradeRecord.Plan;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// What a major upgrade keeps beside a host's data directory. It survives a power loss.
public final class UpgradeFiles {
    public static final int FIRST_VERSION = 15;

    @Nullable Plan plan;
    Stage stage = Stage.NONE;
    @Nullable Checkpoint checkpoint;
    @Nullable SystemId newId;
    boolean linked;
    int programs = FIRST_VERSION;

    /// The new data before the swap, the old data after it, and the upgraded data after a rollback.
    @Nullable DataDirectory next;

    @Nullable DataDirectory old;
    @Nullable DataDirectory kept;

    /// How often the server had been started at the swap.
    long startsAtSwap;

    public boolean isClean() {
        return plan == null;
    }

    public int programs() {
        return programs;
    }

    LocalState.@Nullable Work work(PostgresServer server) {
        return plan == null
                ? null
                : new LocalState.Work(
                        plan.id(),
                        plan.oldId(),
                        newId,
                        stage,
                        checkpoint,
                        linked,
                        stage.compareTo(Stage.SWAPPED) >= 0
                                && (stage == Stage.JOINED || server.starts() != startsAtSwap));
    }

    void clear() {
        plan = null;
        stage = Stage.NONE;
        checkpoint = null;
        newId = null;
        linked = false;
        next = null;
        old = null;
    }

    /// What the member's agent would respond to an operator's command.
    public DataOffer offer(PostgresServer server, UpgradeRecord record) {
        LocalState.Work work = work(server);
        List<DataDirectory> all =
                Stream.of(
                                server.disk(),
                                work == null || work.hasConsumedOldData() ? null : old,
                                next,
                                kept)
                        .filter(Objects::nonNull)
                        .filter(data -> data.partial == null)
                        .toList();
        return new DataOffer(copy(all, record.plan().oldId()), copy(all, record.newId()));
    }

    private static DataOffer.@Nullable Copy copy(List<DataDirectory> all, @Nullable SystemId id) {
        return all.stream()
                .filter(data -> data.systemId.equals(id))
                .findFirst()
                .map(data -> DataOffer.Copy.of(data.control()))
                .orElse(null);
    }
}
