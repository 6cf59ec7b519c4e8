package io.tamada.node.doctor;

import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.Finding;
import io.tamada.pg.os.Mounts;
import io.tamada.pg.settings.ReplicaMethod.CustomMethod;
import io.tamada.pg.settings.ServerSettings;
import io.tamada.pg.source.LoginRehearsal;
import io.tamada.pg.sql.ServerAddress;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;

/// Checks that the disk has room for some WAL and, on a member without data, for a clone of the
/// leader.
final class DiskSpaceCheck implements HostCheck {

    private static final long MEGABYTE = 1 << 20;
    private static final long WAL_RESERVE = 256 * MEGABYTE;

    @Override
    public List<Finding> run(DiagnosticContext context) {
        long clone = cloneBytes(context);
        Path data = context.dataDir();
        CheckReport report = new CheckReport("disk");
        try {
            long missing = Mounts.missingBytes(Mounts.nearestExisting(data), clone + WAL_RESERVE);
            if (missing != 0) {
                String purpose = clone == 0 ? "" : " to clone the leader";
                report.problem(
                        "the disk of " + data + " has too little free space" + purpose,
                        "PostgreSQL stops when it cannot write WAL, and a clone fails when the disk is full",
                        "free at least %s MB, or move the data directory"
                                .formatted(Math.ceilDiv(missing, MEGABYTE)));
            }
        } catch (IOException _) {
            // A container may have no mount table.
        }
        return report.findings();
    }

    /// Returns 0 if this member needs no clone on this disk, or if its size is unknown.
    private static long cloneBytes(DiagnosticContext context) {
        ClusterView view = context.view();
        ServerAddress leader = view == null ? null : DiagnosticContext.address(view.leaderMember());
        ServerSettings settings = context.settings();
        if (context.hasData()
                || leader == null
                || settings == null
                || settings.replicaMethods.stream()
                        .anyMatch(m -> m instanceof CustomMethod custom && custom.mountsData())) {
            return 0;
        }
        try {
            return new LoginRehearsal(settings).cloneBytes(leader);
        } catch (SQLException _) {
            // ServerCheck reports an unreachable leader.
            return 0;
        }
    }
}
