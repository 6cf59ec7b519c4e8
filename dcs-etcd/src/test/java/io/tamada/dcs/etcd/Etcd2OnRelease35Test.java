package io.tamada.dcs.etcd;

import io.tamada.testkit.internal.EtcdServer;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;

/// The contract of the v2 API on etcd 3.5.
@Tag("full")
class Etcd2OnRelease35Test extends Etcd2ContractTest {

    @Override
    protected EtcdServer server(Path folder) throws Exception {
        return EtcdServer.single(folder).using(InstalledServers.etcd("etcd-3.5"));
    }
}
