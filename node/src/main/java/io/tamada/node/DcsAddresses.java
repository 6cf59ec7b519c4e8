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

/// Allows a reload to change the addresses of the DCS, as long as they lead to the same DCS. If
/// only the primary moved to another DCS, it would lead there while a standby is promoted in the
/// old one.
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

    /// Checks that the new addresses lead to the DCS that the member uses now.
    ///
    /// @param moved an observer's connection to the new addresses; this method closes it
    /// @throws IOException if the DCS cannot be read there, or differs from what the member has
    ///   last seen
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

    /// Compares the system identifier and the leader. The leader is not compared while the member
    /// cannot reach its DCS, because it may have changed.
    private static boolean isSame(ClusterView newView, HaStatus member) {
        ClusterView currentView = member.view();
        return currentView == null
                || (Objects.equals(currentView.systemId(), newView.systemId())
                        && (!member.storeReachable() || lease(currentView).equals(lease(newView))));
    }

    private static List<String> lease(ClusterView view) {
        return view.leader() instanceof LeaderKey.HeldBy key
                ? List.of(key.name().value(), key.session())
                : List.of();
    }
}
