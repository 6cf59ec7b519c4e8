package io.tamada.testkit.cluster;

import io.tamada.ha.dcs.DcsProvider;
import io.tamada.ha.dcs.DistributedConfigStore;
import io.tamada.ha.dcs.StoreSetting;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.time.TimeSource;
import io.tamada.testkit.internal.InMemoryStore;
import io.tamada.testkit.internal.StoreNetwork;
import io.tamada.testkit.internal.Waiter;
import java.time.Duration;
import java.util.List;
import java.util.Objects;

/// The in-memory DCS of a test cluster.
record MemoryDcs(InMemoryStore store, TimeSource time) implements DcsProvider {

    static final String SECTION = "memory";

    @Override
    public String section() {
        return SECTION;
    }

    @Override
    public List<StoreSetting> settings() {
        return List.of(StoreSetting.of("name", StoreSetting.Kind.TEXT, "Any text."));
    }

    @Override
    public DistributedConfigStore open(Context context) {
        return connect(Objects.requireNonNull(context.member()), context.timings().ttl());
    }

    DistributedConfigStore connect(MemberName member, Duration ttl) {
        return store.dcs(member, ttl, Waiter.sleeping(time), StoreNetwork.PERFECT);
    }
}
