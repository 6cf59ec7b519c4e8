package io.tamada.node.doctor;

import io.tamada.ha.model.ClusterSettings;
import io.tamada.ha.model.Finding;
import io.tamada.ha.model.internal.Values;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

/// Checks that the dynamic configuration provides a WAL sender and a slot for every member.
final class ReplicationCheck implements Check {

    private static final long DEFAULT_LIMIT = 10;

    /// A base backup uses two connections.
    private static final long BACKUP_CONNECTIONS = 2;

    @Override
    public List<Finding> examine(DiagnosticContext context) {
        List<Finding> found = new ArrayList<>();
        ClusterSettings cluster = context.cluster();
        int others = context.memberCount() - 1;
        checkMinimum(
                context,
                "max_wal_senders",
                others + BACKUP_CONNECTIONS,
                others + " other members and " + BACKUP_CONNECTIONS + " base backup connections",
                found);
        if (cluster.useSlots()) {
            int permanent = cluster.permanentSlots().size();
            checkMinimum(
                    context,
                    "max_replication_slots",
                    others + (long) permanent,
                    others + " other members and " + permanent + " permanent slots",
                    found);
        }
        return found;
    }

    private static void checkMinimum(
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
}
