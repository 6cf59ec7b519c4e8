package io.tamada.dcs.etcd;

import io.tamada.ha.dcs.DistributedConfigStore;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.MemberName;
import java.time.Duration;
import org.junit.jupiter.api.Tag;

/// Network and server failures with the v2 API.
@Tag("integration")
@Tag("full")
class Etcd2FaultsTest extends EtcdFaultsContract {

    @Override
    DistributedConfigStore open(ConfigDocument section, MemberName member, Duration ttl) {
        return Stores.version2(PATHS, section, member, ttl);
    }
}
