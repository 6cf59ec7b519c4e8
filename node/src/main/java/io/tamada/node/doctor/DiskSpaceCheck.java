package io.tamada.node.doctor;

import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.Finding;
import io.tamada.pg.os.Mounts;
import io.tamada.pg.settings.ReplicaMethod;
import io.tamada.pg.settings.ServerSettings;
import io.tamada.pg.source.LoginRehearsal;
import io.tamada.pg.sql.ServerAddress;
import java.io.IOException;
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
        long missing;
        try {
            missing =
                    Mounts.missingBytes(
                            Mounts.nearestExisting(context.dataDir()), clone + WAL_RESERVE);
        } catch (IOException _) {
            // A container may have no mount table.
            return List.of();
        }
        return missing == 0
                ? List.of()
                : List.of(
                        Topic.DISK.problem(
                                "the disk of %s has too little free space%s"
                                        .formatted(
                                                context.dataDir(),
                                                clone == 0 ? "" : " to clone the leader"),
                                "PostgreSQL stops when it cannot write WAL, and a clone fails when the disk is full",
                                "free at least %s MB, or move the data directory"
                                        .formatted(Math.ceilDiv(missing, MEGABYTE))));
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
                        .anyMatch(method ->
                                method instanceof ReplicaMethod.CustomMethod custom
                                        && custom.mountsData())) {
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
