package io.tamada.ctl.command;

import io.tamada.client.ClusterSnapshot;
import io.tamada.client.ServerAddress;
import io.tamada.ctl.CtlError;
import io.tamada.ha.model.MemberStatus;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// A command for the PostgreSQL server of one member, which is the leader by default.
abstract class OneMemberCommand extends GroupCommand {

    @Option(
            names = {"-r", "--role"},
            paramLabel = "ROLE",
            converter = RoleFilter.Converter.class,
            description = "Use a member with this role: ${COMPLETION-CANDIDATES}; default leader.")
    @Nullable RoleFilter role;

    @Option(
            names = {"-m", "--member"},
            paramLabel = "NAME",
            description = "Use this member.")
    @Nullable String member;

    final void checkRoleOrMember() {
        if (role != null && member != null) {
            throw new CtlError("--role and --member are mutually exclusive options");
        }
    }

    /// Returns the address of the first member that fits; null if there is no such member or
    /// address.
    final @Nullable ServerAddress address(List<ClusterSnapshot> groups) {
        for (ClusterSnapshot view : groups) {
            for (MemberStatus m : view.members()) {
                boolean wanted =
                        member != null
                                ? m.name().value().equals(member)
                                : (role == null ? RoleFilter.LEADER : role).includes(view, m)
                                        && (view.isLeader(m) || !m.isExcludedFromReads());
                if (wanted) {
                    return ServerAddress.of(m.connUrl());
                }
            }
        }
        return null;
    }
}
