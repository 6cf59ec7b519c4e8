package io.tamada.dcs.etcd;

import io.tamada.dcs.KeyPaths;
import io.tamada.ha.dcs.DistributedConfigStore;
import io.tamada.ha.model.ConfigDocument;
import java.time.Duration;
import org.junit.jupiter.api.Tag;

@Tag("integration")
@Tag("full")
class Etcd2TlsTest extends Etcd3TlsTest {

    @Override
    DistributedConfigStore open(KeyPaths paths, ConfigDocument section) {
        return Stores.version2(paths, section, null, Duration.ofSeconds(30));
    }
}
