package io.tamada.node.doctor;

import io.tamada.ha.dcs.DcsProvider;
import io.tamada.ha.dcs.DcsProviders;
import io.tamada.ha.dcs.DistributedConfigStore;
import io.tamada.ha.dcs.ReadResult;
import io.tamada.ha.dcs.StoreServers;
import io.tamada.ha.model.Finding;
import io.tamada.ha.model.HaTimings;
import io.tamada.ha.model.internal.Errors;
import io.tamada.ha.time.Deadline;
import java.time.Duration;
import java.util.List;

/// The result of reading the DCS.
///
/// @param causes why a read has failed, if the backend knows
/// @param voters the addresses of an embedded DCS's voters; empty if they are unknown
record DcsProbe(ReadResult result, List<Finding> causes, List<String> voters) {

    /// Reads the configured DCS as a client, without taking a lease or a vote.
    static DcsProbe run(DiagnosticContext context, DcsProviders providers)
            throws InterruptedException {
        HaTimings timings = context.cluster().timings();
        DcsProvider provider = providers.forSection(context.local().dcsSection());
        try (DistributedConfigStore store =
                provider.open(
                        new DcsProvider.Context(
                                context.local().document().section(provider.section()),
                                context.local().namespace(),
                                context.local().scope(),
                                null,
                                context.local().citusGroup(),
                                timings,
                                context.time()))) {
            Duration timeout = timings.retryTimeout();
            ReadResult result = store.read(Deadline.after(context.time(), timeout));
            Deadline by = Deadline.after(context.time(), timeout);
            List<String> voters = result instanceof ReadResult.Seen ? voters(store, by) : List.of();
            return new DcsProbe(result, store.problems(), voters);
        } catch (IllegalArgumentException e) {
            return new DcsProbe(new ReadResult.Unknown(Errors.text(e)), List.of(), List.of());
        }
    }

    private static List<String> voters(DistributedConfigStore store, Deadline by)
            throws InterruptedException {
        StoreServers servers = store.servers().orElse(null);
        return servers != null && servers.list(by) instanceof StoreServers.Listing.Seen(var all)
                ? all.stream().map(StoreServers.Server::address).toList()
                : List.of();
    }
}
