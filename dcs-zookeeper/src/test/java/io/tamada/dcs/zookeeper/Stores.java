package io.tamada.dcs.zookeeper;

import io.tamada.dcs.KeyPaths;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.time.SystemTime;
import io.tamada.ha.time.TimeSource;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;

/// Opens stores for tests.
final class Stores {

    static final TimeSource TIME = new SystemTime();

    private Stores() {}

    /// The section for servers on the loopback address.
    static ConfigDocument section(Integer... ports) {
        return ConfigDocument.of(
                Map.of("hosts", Arrays.stream(ports).map(port -> "127.0.0.1:" + port).toList()));
    }

    static ZooKeeperStore open(ConfigDocument section, KeyPaths paths) {
        return ZooKeeperProvider.store(
                "zookeeper", section, paths, false, Duration.ofSeconds(5), TIME);
    }
}
