package io.tamada.client.internal;

import io.tamada.client.ClientException;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The state of a cluster for the commands that explain it: from the DCS, or from the agents while
/// the DCS is down. No change may be based on it.
///
/// @param outage why the DCS could not be read; null if it is the source
public record ClusterReading(List<GroupView> groups, ClientException.@Nullable Unavailable outage) {
    /// The line that tells the reader where the state comes from.
    public static final String FROM_AGENTS =
            "The DCS is unavailable. This is what the agents report, and the list of members may be outdated.";

    /// @param api not limited to the cluster, because the names at the addresses are unknown
    /// @throws ClientException.Unavailable if neither the DCS nor an agent responds
    public static ClusterReading of(ClusterDcs dcs, Supplier<MemberApi> api) {
        try {
            return new ClusterReading(dcs.readAll(), null);
        } catch (ClientException.Unavailable outage) {
            GroupView reported;
            try {
                reported = new AgentSurvey(dcs, api.get()).view();
            } catch (ClientException.InvalidConfiguration _) {
                reported = null;
            }
            if (reported == null) {
                throw outage;
            }
            return new ClusterReading(List.of(reported), outage);
        }
    }

    /// Ends a command with the error of the DCS, after it has shown what the agents know.
    public void requireDcs() {
        if (outage != null) {
            throw outage;
        }
    }
}
