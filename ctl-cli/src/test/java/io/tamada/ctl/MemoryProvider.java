package io.tamada.ctl;

import io.tamada.dcs.KeyPaths;
import io.tamada.dcs.KeyValueDcs;
import io.tamada.ha.dcs.ClusterId;
import io.tamada.ha.dcs.DcsConnection;
import io.tamada.ha.dcs.DcsProvider;
import io.tamada.ha.dcs.DistributedConfigStore;
import io.tamada.ha.dcs.StoreSetting;
import io.tamada.ha.dcs.StoreSetting.Kind;
import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.TimeSource;
import io.tamada.testkit.internal.InMemoryStore;
import io.tamada.testkit.internal.StoreNetwork;
import io.tamada.testkit.internal.Waiter;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;

/// An in-memory DCS that is discovered like any other backend. The `id` in its section selects the
/// instance.
public final class MemoryProvider implements DcsProvider {

    static final String SECTION = "memory";

    /// What a test made under an id: the stores by namespace, scope and group.
    private static final Map<String, Shelf> SHELVES = new ConcurrentHashMap<>();

    /// @param network what lies between the tool and the store
    record Shelf(
            TimeSource time,
            Waiter waiter,
            StoreNetwork network,
            Map<String, InMemoryStore> stores) {

        InMemoryStore store(String path) {
            return stores.computeIfAbsent(path, _ -> new InMemoryStore(time));
        }
    }

    static Shelf shelf(String id, TimeSource time, Waiter waiter, StoreNetwork network) {
        return SHELVES.computeIfAbsent(
                id, _ -> new Shelf(time, waiter, network, new ConcurrentHashMap<>()));
    }

    static void remove(String id) {
        SHELVES.remove(id);
    }

    @Override
    public String section() {
        return SECTION;
    }

    @Override
    public List<StoreSetting> settings() {
        return List.of(
                StoreSetting.of("id", Kind.TEXT, "Which store."),
                StoreSetting.of("hosts", Kind.LIST, "Where it is."),
                StoreSetting.of("port", Kind.PORT, "Its port."),
                StoreSetting.of("labels", Kind.MAPPING, "What is written on it."),
                StoreSetting.of("verify", Kind.FLAG, "Whether it is looked at twice."),
                StoreSetting.of("password", Kind.TEXT, "A word.").asSecret());
    }

    @Override
    public DistributedConfigStore open(Context context) {
        Object id = context.settings().at("id");
        Shelf shelf = id == null ? null : SHELVES.get(id.toString());
        if (shelf == null) {
            throw new IllegalArgumentException(
                    "memory.id: '" + id + "' is not a store of this process");
        }
        String group = context.group() == null ? "" : "/" + context.group();
        InMemoryStore store = shelf.store(context.namespace() + "/" + context.scope() + group);
        return new KeyValueDcs(
                store.connect(shelf.waiter(), shelf.network()),
                context.member(),
                context.timings().ttl());
    }

    @Override
    public DcsConnection connect(DcsConnection.Context context) {
        DcsConnection separate = DcsProvider.super.connect(context);
        return new DcsConnection() {
            @Override
            public DistributedConfigStore open(ClusterId cluster) {
                return separate.open(cluster);
            }

            @Override
            public Listing clusters(Deadline by) {
                Shelf shelf =
                        Objects.requireNonNull(
                                SHELVES.get(String.valueOf(context.settings().at("id"))));
                return new Listing.Seen(
                        shelf.stores().keySet().stream()
                                .flatMap(base ->
                                        KeyPaths.clusterOf(
                                                context.namespace(), base + "/initialize")
                                                .stream())
                                .toList());
            }

            @Override
            public void close() {}
        };
    }
}
