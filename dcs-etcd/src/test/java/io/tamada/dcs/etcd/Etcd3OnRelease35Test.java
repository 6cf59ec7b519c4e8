package io.tamada.dcs.etcd;

import io.tamada.testkit.internal.EtcdServer;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;

/// The contract of the v3 API on etcd 3.5.
@Tag("full")
class Etcd3OnRelease35Test extends Etcd3ContractTest {

    @Override
    protected EtcdServer server(Path folder) throws Exception {
        return EtcdServer.single(folder).using(InstalledServers.etcd("etcd-3.5"));
    }
}
