package io.tamada.node;

import io.tamada.configuration.LocalConfiguration;
import io.tamada.ha.HaStatus;
import io.tamada.ha.dcs.DcsProvider;
import io.tamada.ha.dcs.DistributedConfigStore;
import io.tamada.ha.dcs.ReadResult;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.LeaderKey;
import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.TimeSource;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;

/// Lets a reload change the addresses of the DCS, but not the DCS. A primary that moved alone would
/// lead in the new one, while a standby is promoted in the old.
final class DcsAddresses {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private DcsAddresses() {}

    static boolean differ(
            DcsProvider provider, LocalConfiguration before, LocalConfiguration next) {
        return provider.url().stream()
                .flatMap(url -> url.replaced().stream())
                .anyMatch(key ->
                        !Objects.equals(
                                before.document().at(provider.section(), key),
                                next.document().at(provider.section(), key)));
    }

    /// @param moved an observer's connection to the new addresses, which is closed
    /// @throws IOException unless it shows what the member has last seen
    static void check(
            String section,
            DistributedConfigStore moved,
            Supplier<HaStatus> member,
            TimeSource time)
            throws IOException {
        try (moved) {
            switch (moved.read(Deadline.after(time, TIMEOUT))) {
                case ReadResult.Unknown(String problem) ->
                        throw new IOException(
                                section + ": the new addresses cannot be used yet: " + problem);
                case ReadResult.Seen(ClusterView view) -> {
                    if (!isSame(view, member.get())) {
                        throw new IOException(
                                section
                                        + ": the new addresses lead to another DCS, with another cluster ID or leader; a move needs a restart of all agents");
                    }
                }
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the reload was interrupted");
        }
    }

    /// A member that has lost its DCS does not know who leads now.
    private static boolean isSame(ClusterView there, HaStatus member) {
        ClusterView here = member.view();
        return here == null
                || (Objects.equals(here.systemId(), there.systemId())
                        && (!member.storeReachable() || lease(here).equals(lease(there))));
    }

    private static List<String> lease(ClusterView view) {
        return view.leader() instanceof LeaderKey.HeldBy key
                ? List.of(key.name().value(), key.session())
                : List.of();
    }
}
