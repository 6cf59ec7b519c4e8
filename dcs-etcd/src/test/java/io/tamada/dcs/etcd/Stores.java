package io.tamada.dcs.etcd;

import io.tamada.dcs.KeyPaths;
import io.tamada.dcs.KeyValueDcs;
import io.tamada.ha.dcs.DistributedConfigStore;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.time.SystemTime;
import io.tamada.ha.time.TimeSource;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Opens stores for tests.
final class Stores {

    static final TimeSource TIME = new SystemTime();

    private Stores() {}

    /// The section of a store that knows these servers of the loopback address and looks for no
    /// others.
    static ConfigDocument section(List<Integer> ports) {
        return ConfigDocument.of(
                Map.of(
                        "hosts",
                        ports.stream().map(port -> "127.0.0.1:" + port).toList(),
                        "use_proxies",
                        true));
    }

    static Etcd3Store keys(KeyPaths paths, ConfigDocument section) {
        return new Etcd3Store(new Etcd3Client(EtcdSettings.of("etcd3", section), TIME), paths);
    }

    static DistributedConfigStore version3(
            KeyPaths paths, ConfigDocument section, @Nullable MemberName member, Duration ttl) {
        return new KeyValueDcs(keys(paths, section), member, ttl);
    }

    static DistributedConfigStore version2(
            KeyPaths paths, ConfigDocument section, @Nullable MemberName member, Duration ttl) {
        return new Etcd2Store(
                new Etcd2Http(EtcdSettings.of("etcd", section), TIME), paths, member, ttl);
    }
}
