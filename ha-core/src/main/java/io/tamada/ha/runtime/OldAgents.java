package io.tamada.ha.runtime;

import io.tamada.ha.model.AlarmCode;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.Finding;
import io.tamada.ha.model.MemberName;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Reports the members whose release is too old to run in one cluster with this one.
///
/// This is only an alarm. An agent that refused to run would take its vote from the embedded DCS,
/// and the old primary would stop with the loss of the majority.
final class OldAgents {

    /// Matches only versions that were released, because 0.6.0 publishes the application's version
    /// when it runs in an application's self-contained jar.
    private static final Pattern UNSUPPORTED =
            Pattern.compile("tamada 0\\.(1\\.0-SNAPSHOT|[2-5]\\.0)");

    private OldAgents() {}

    /// @param self the local member, whose key the previous agent may have left
    static List<Finding> problems(@Nullable ClusterView view, MemberName self) {
        if (view == null) {
            return List.of();
        }
        return view.members().values().stream()
                .filter(member -> !member.name().equals(self))
                .filter(member -> UNSUPPORTED.matcher(String.valueOf(member.software())).matches())
                .map(member ->
                        AlarmCode.AGENT_TOO_OLD.finding(
                                "%s runs %s, but this release supports only members of 0.6.0 or later"
                                        .formatted(member.name(), member.software()),
                                "upgrade its agent now"))
                .toList();
    }
}
