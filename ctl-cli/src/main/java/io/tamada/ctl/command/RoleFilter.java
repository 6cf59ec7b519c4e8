package io.tamada.ctl.command;

import io.tamada.client.ClusterSnapshot;
import io.tamada.ha.model.MemberRole;
import io.tamada.ha.model.MemberStatus;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/// The values of `--role`.
enum RoleFilter {
    LEADER,
    PRIMARY,
    STANDBY_LEADER,
    REPLICA,
    STANDBY,
    ANY;

    /// The name on the command line.
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /// Describes the members that it includes, for an error message.
    String members() {
        return this == ANY ? "members" : "members with the role " + this;
    }

    boolean includes(ClusterSnapshot view, MemberStatus member) {
        boolean leads = view.isLeader(member);
        boolean serves = leads && !view.role(member).equals(MemberRole.PROMOTED.text());
        return switch (this) {
            case LEADER -> leads;
            case PRIMARY -> serves && !member.role().equals(MemberRole.STANDBY_LEADER.text());
            case STANDBY_LEADER -> serves && member.knownRole().orElse(null) != MemberRole.PRIMARY;
            case REPLICA, STANDBY -> !leads;
            case ANY -> true;
        };
    }

    static final class Converter implements ITypeConverter<RoleFilter> {
        @Override
        public RoleFilter convert(String value) {
            for (RoleFilter role : values()) {
                if (role.toString().equalsIgnoreCase(value)) {
                    return role;
                }
            }
            throw new TypeConversionException(
                    "'%s' is not one of %s".formatted(value, List.of(values())));
        }
    }
}
