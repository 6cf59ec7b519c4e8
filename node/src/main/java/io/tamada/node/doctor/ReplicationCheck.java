package io.tamada.node.doctor;

import io.tamada.ha.model.ClusterSettings;
import io.tamada.ha.model.Finding;
import io.tamada.ha.model.internal.Values;
import io.tamada.ha.settings.PostgresKeys;
import io.tamada.pg.settings.BootstrapSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

/// Checks that the dynamic configuration provides a WAL sender and a slot for every member, and
/// that `pg_rewind` can work.
final class ReplicationCheck implements Check {

    private static final long DEFAULT_LIMIT = 10;

    /// A base backup uses two connections.
    private static final long BACKUP = 2;

    @Override
    public List<Finding> examine(DiagnosticContext context) {
        List<Finding> found = new ArrayList<>();
        ClusterSettings cluster = context.cluster();
        int others = context.members() - 1;
        atLeast(
                context,
                "max_wal_senders",
                others + BACKUP,
                others + " other members and " + BACKUP + " base backup connections",
                found);
        if (cluster.useSlots()) {
            int permanent = cluster.permanentSlots().size();
            atLeast(
                    context,
                    "max_replication_slots",
                    others + (long) permanent,
                    others + " other members and " + permanent + " permanent slots",
                    found);
        }
        rewind(context, found);
        return found;
    }

    private static void atLeast(
            DiagnosticContext context,
            String name,
            long needed,
            String purpose,
            List<Finding> found) {
        OptionalLong value = Values.integer(context.dynamic().at("postgresql", "parameters", name));
        if (value.orElse(DEFAULT_LIMIT) < needed) {
            found.add(
                    Topic.REPLICATION.problem(
                            name
                                    + " is "
                                    + value.orElse(DEFAULT_LIMIT)
                                    + ", but must be at least "
                                    + needed
                                    + " for "
                                    + purpose,
                            "some members cannot replicate from the leader, and are not available for a failover",
                            "increase it in the dynamic configuration (bootstrap.dcs before bootstrap, tamadactl edit-config afterwards)"));
        }
    }

    /// Warns if `pg_rewind` could never run on a new cluster.
    private static void rewind(DiagnosticContext context, List<Finding> found) {
        boolean wanted = context.isOn(PostgresKeys.USE_PG_REWIND);
        Object hints = context.dynamic().at("postgresql", "parameters", "wal_log_hints");
        boolean off = hints != null && !Values.bool(hints).orElse(true);
        BootstrapSettings bootstrap = context.bootstrap();
        boolean checksums = bootstrap == null || bootstrap.checksums();
        if (wanted && off && !checksums && !context.hasData()) {
            found.add(
                    Topic.REWIND.warning(
                            "wal_log_hints is off, and the cluster will have no data checksums",
                            "pg_rewind requires one of them, so a former primary must be reinitialized",
                            "do not turn off data checksums in bootstrap.initdb, or set wal_log_hints to on"));
        }
    }
}
