package io.tamada.node.doctor;

import io.tamada.ha.model.ClusterSettings;
import io.tamada.ha.model.Finding;
import io.tamada.ha.model.MemberRole;
import io.tamada.ha.model.internal.Values;
import io.tamada.pg.settings.Parameters;
import io.tamada.pg.settings.ServerSettings;
import io.tamada.pg.sql.PgVersion;
import java.util.List;

/// Checks that the parameters which the agent would write give every member a WAL sender and a
/// replication slot.
final class ReplicationCheck implements HostCheck {

    @Override
    public List<Finding> run(DiagnosticContext context) {
        ServerSettings settings = context.settings();
        if (settings == null) {
            return List.of();
        }
        Parameters parameters =
                Parameters.configured(settings, PgVersion.UNKNOWN, MemberRole.PRIMARY);
        long standbys = Math.max(context.otherMembers().size(), context.local().dcsPeers().size());

        CheckReport report = new CheckReport("replication");
        checkLimit(parameters, "max_wal_senders", standbys + 2, "a base backup", report);
        ClusterSettings cluster = context.cluster();
        if (cluster.useSlots()) {
            long needed = standbys + cluster.permanentSlots().size();
            checkLimit(parameters, "max_replication_slots", needed, "the permanent slots", report);
        }
        return report.findings();
    }

    private static void checkLimit(
            Parameters parameters, String name, long needed, String more, CheckReport report) {
        long value = Values.integer(parameters.values().get(name)).orElse(needed);
        if (value < needed) {
            report.problem(
                    "%s is %s, but the standbys and %s need %s"
                            .formatted(name, value, more, needed),
                    "some members cannot be cloned, or cannot replicate from the leader",
                    "increase it with tamadactl edit-config, or in bootstrap.dcs before the first start");
        }
    }
}
