package io.tamada.client.internal;

import io.tamada.client.ClientException;
import io.tamada.ha.dcs.DcsEntry;
import io.tamada.ha.dcs.DcsProvider;
import io.tamada.ha.dcs.DcsProviders;
import io.tamada.ha.dcs.DistributedConfigStore;
import io.tamada.ha.dcs.Precondition;
import io.tamada.ha.dcs.ReadResult;
import io.tamada.ha.dcs.StoreServers;
import io.tamada.ha.dcs.Subscription;
import io.tamada.ha.dcs.WakeUps;
import io.tamada.ha.dcs.WriteResult;
import io.tamada.ha.model.Initialization;
import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.TimeSource;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A cluster in its store, as an operator names it. With Citus it has groups, of which one is
/// addressed: the one asked for, else the coordinator's.
public final class ClusterDcs implements AutoCloseable {

    private static final int COORDINATOR = 0;

    /// Stores don't list groups, so they are looked for upwards from the coordinator. Groups that
    /// were retired leave gaps: only after one that is longer than this there are no more.
    private static final int GAP_MAX = 10;

    private static final int READS = 3;

    /// With the first call the store's client is loaded, which takes its time on a busy machine.
    private static final Duration PATIENCE_MIN = Duration.ofSeconds(10);

    private final String name;
    private final @Nullable Integer group;
    private final ClientSettings settings;
    private final DcsProviders providers;
    private final TimeSource time;
    private final Map<Integer, DistributedConfigStore> stores = new LinkedHashMap<>();
    private boolean closed;

    public ClusterDcs(
            String name,
            @Nullable Integer group,
            ClientSettings settings,
            DcsProviders providers,
            TimeSource time) {
        this.name = name;
        this.group = group;
        this.settings = settings;
        this.providers = providers;
        this.time = time;
    }

    public String name() {
        return name;
    }

    public boolean isCitus() {
        return settings.isCitus();
    }

    /// The group that was asked for; null for none.
    public @Nullable Integer group() {
        return group;
    }

    private @Nullable Integer addressed() {
        return group == null && isCitus() ? Integer.valueOf(COORDINATOR) : group;
    }

    /// Reads the cluster, or the group that is addressed.
    public GroupView look() {
        return look(addressed());
    }

    /// How long a read of the store takes: the shortest of some, since the first one also connects.
    public Duration readTakes() {
        long least = Long.MAX_VALUE;
        for (int i = 0; i < READS; i++) {
            long begun = time.nanos();
            look();
            least = Math.min(least, time.nanos() - begun);
        }
        return Duration.ofNanos(least);
    }

    /// Reads what tables show and what members are chosen from: all groups, unless one was asked
    /// for.
    public List<GroupView> lookAtAll() {
        if (group != null || !isCitus()) {
            return List.of(look());
        }
        List<GroupView> result = new ArrayList<>();
        int last = COORDINATOR;
        for (int number = COORDINATOR; number <= last + GAP_MAX + 1; number++) {
            GroupView view = look(number);
            boolean exists =
                    !view.members().isEmpty()
                            || !(view.view().initialization() instanceof Initialization.Absent);
            if (exists || number == COORDINATOR) {
                result.add(view);
                last = number;
            }
        }
        return result;
    }

    private GroupView look(@Nullable Integer number) {
        try {
            return switch (store(number).read(deadline())) {
                case ReadResult.Seen(var view) -> GroupView.of(number, view);
                case ReadResult.Unknown(String problem) ->
                        throw new ClientException(
                                "The store does not answer: "
                                        + problem
                                        + ". Is it running, and is its address right in the configuration or in"
                                        + " --dcs-url?");
            };
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new ClientException.Interrupted();
        }
    }

    /// Asks the store for hints that the addressed group has changed.
    public Subscription watch(WakeUps wakeUps) {
        return store(addressed()).watch(wakeUps);
    }

    /// Writes an entry of the addressed group.
    public WriteResult write(DcsEntry entry, Precondition when) {
        try {
            return store(addressed()).write(entry, when, deadline());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return new WriteResult.Unknown("interrupted");
        }
    }

    /// Deletes every key of the addressed group.
    public WriteResult deleteAll() {
        try {
            return store(addressed()).deleteCluster(deadline());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return new WriteResult.Unknown("interrupted");
        }
    }

    /// The servers of the store itself.
    ///
    /// @throws ClientException when the store is run apart from the members, or does not answer
    public List<StoreServers.Server> storeServers() {
        try {
            return switch (servers().list(deadline())) {
                case StoreServers.Listing.Seen(var found) -> found;
                case StoreServers.Listing.Unknown(String problem) ->
                        throw new ClientException("The store does not answer: " + problem);
            };
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new ClientException.Interrupted();
        }
    }

    /// Like [#storeServers()]; empty when the store is run apart from the members.
    public List<StoreServers.Server> ownStoreServers() {
        return store(addressed()).servers().isPresent() ? storeServers() : List.of();
    }

    /// Removes a server of the store itself.
    public WriteResult removeStoreServer(String address) {
        try {
            return servers().remove(address, deadline());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return new WriteResult.Unknown("interrupted");
        }
    }

    private StoreServers servers() {
        return store(addressed())
                .servers()
                .orElseThrow(() ->
                        new ClientException(
                                "This store is not run by the members: look after its servers with its own tools"));
    }

    private Deadline deadline() {
        Duration patience = settings.timings().retryTimeout();
        return Deadline.after(time, patience.compareTo(PATIENCE_MIN) < 0 ? PATIENCE_MIN : patience);
    }

    private synchronized DistributedConfigStore store(@Nullable Integer number) {
        if (closed) {
            throw new ClientException("The client is closed");
        }
        return stores.computeIfAbsent(number == null ? -1 : number, _ -> open(number));
    }

    private DistributedConfigStore open(@Nullable Integer number) {
        String section = settings.storeSection(providers.sections());
        try {
            return providers
                    .forSection(section)
                    .open(
                            new DcsProvider.Context(
                                    settings.document().section(section),
                                    settings.namespace(),
                                    name,
                                    null,
                                    number,
                                    settings.timings(),
                                    time));
        } catch (IllegalArgumentException e) {
            throw new ClientException("The store can't be opened: " + e.getMessage());
        }
    }

    @Override
    public synchronized void close() {
        closed = true;
        stores.values().forEach(DistributedConfigStore::close);
        stores.clear();
    }
}
