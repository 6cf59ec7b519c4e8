package io.tamada.simulator.sweep;

import io.tamada.simulator.world.DataDirectory;
import io.tamada.simulator.world.Machine;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The situations in which the survivors need not take writes. Each is a row of the table on the
/// manual's planning page.
enum Exemption {
    /// No survivor that may be promoted has usable data, because it is being cloned or rewound.
    NO_USABLE_DATA,

    /// Without strict mode the primary has gone on alone, or with a `nofailover` member, because
    /// every other standby had just failed.
    NO_SOUND_STANDBY,

    /// Strict mode blocks commits, because one member is left, or the other has diverged and cannot
    /// be rewound: `pg_rewind` is off, or the loss has interrupted it.
    STRICT_WITHOUT_STANDBY,

    /// Commits do not wait, and every candidate has diverged or exceeds the lag limit.
    TOO_FAR_BEHIND;

    /// The default of `maximum_lag_on_failover`.
    private static final long LAG_MAX = 1 << 20;

    /// Returns the exemption that applies at the instant of the loss; null for none.
    static @Nullable Exemption atLoss(Stage stage) {
        Cluster cluster = stage.cluster();
        Witness witness = stage.witness();
        List<Machine> candidates =
                witness.survivors().stream()
                        .filter(m -> !cluster.layout().tagsOf(m.name()).containsKey("nofailover"))
                        .toList();
        if (candidates.stream().anyMatch(m -> m.postgres().isWritable())) {
            return null;
        }
        if (usable(candidates).findAny().isEmpty()) {
            return NO_USABLE_DATA;
        }
        long end =
                usable(stage.world().machines().stream().toList())
                        .mapToLong(DataDirectory::position)
                        .max()
                        .orElse(0);
        Predicate<DataDirectory> behind =
                data -> witness.hasDiverged(data) || end - data.position() > LAG_MAX;
        // In a synchronous mode the one that is behind may be the synchronous standby.
        if (!cluster.protectsCommits()
                && (cluster.mode() == Mode.ASYNCHRONOUS
                        ? usable(candidates).allMatch(behind)
                        : usable(candidates).anyMatch(behind))) {
            return TOO_FAR_BEHIND;
        }
        boolean alone =
                !cluster.mode().isStrict() || candidates.size() < witness.survivors().size();
        return cluster.mode() != Mode.ASYNCHRONOUS
                        && alone
                        && candidates.stream().noneMatch(witness::isSound)
                ? NO_SOUND_STANDBY
                : null;
    }

    /// Returns the exemption for a primary that runs but acknowledges nothing; null for none.
    static @Nullable Exemption whileBlocked(Stage stage) {
        List<Machine> survivors =
                stage.witness().survivors().stream()
                        .filter(m -> !isHalfRewound(m) && !staysDiverged(stage, m))
                        .toList();
        return stage.cluster().mode().isStrict()
                        && survivors.size() == 1
                        && survivors.getFirst().postgres().isWritable()
                ? STRICT_WITHOUT_STANDBY
                : null;
    }

    private static boolean staysDiverged(Stage stage, Machine host) {
        DataDirectory data = host.postgres().disk();
        List<Machine> primaries =
                stage.witness().survivors().stream()
                        .filter(m -> m.postgres().isWritable())
                        .toList();
        return !stage.cluster().setup().useRewind()
                && data != null
                && usable(primaries)
                        .anyMatch(primary ->
                                !primary.branch()
                                        .contains(
                                                primary.position(),
                                                data.branch(),
                                                data.position()));
    }

    private static boolean isHalfRewound(Machine host) {
        DataDirectory data = host.postgres().disk();
        return data != null && data.isHalfRewound();
    }

    private static Stream<DataDirectory> usable(List<Machine> hosts) {
        return hosts.stream()
                .map(m -> m.postgres().disk())
                .filter(Objects::nonNull)
                .filter(DataDirectory::isConsistent);
    }
}
