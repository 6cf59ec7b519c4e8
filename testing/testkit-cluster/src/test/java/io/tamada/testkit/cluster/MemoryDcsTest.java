package io.tamada.testkit.cluster;

import io.tamada.dcs.KeyPaths;
import io.tamada.dcs.KeyValueDcs;
import io.tamada.ha.dcs.DcsCapabilities;
import io.tamada.ha.dcs.DcsConnection;
import io.tamada.ha.dcs.DistributedConfigStore;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.MemberName;
import io.tamada.testkit.DcsServerContract;
import io.tamada.testkit.internal.Connections;
import io.tamada.testkit.internal.FreePorts;
import io.tamada.testkit.internal.InMemoryStore;
import io.tamada.testkit.server.ServerProcess;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;

/// The DCS of a test cluster passes the contract. Like another project's backend, it does so with a
/// [ServerProcess] of its own, from outside the packages of the test kit.
@Tag("integration")
class MemoryDcsTest extends DcsServerContract {

    private static final class Server extends ServerProcess {
        private final int port = FreePorts.next();

        Server(Path folder) throws IOException {
            super(folder);
        }

        @Override
        public int port() {
            return port;
        }

        @Override
        public boolean leads() {
            return true;
        }

        @Override
        protected List<String> command() {
            return Programs.java(DcsMain.class, "" + port, folder().resolve("none").toString());
        }

        @Override
        protected boolean serves() throws IOException {
            try (Socket socket = new Socket(Member.ADDRESS, port)) {
                return socket.isConnected();
            }
        }
    }

    @Override
    protected ServerProcess server(Path folder) throws IOException {
        return new Server(folder);
    }

    @Override
    protected DcsCapabilities capabilities() {
        return InMemoryStore.CAPABILITIES;
    }

    @Override
    protected DistributedConfigStore open(
            int port, KeyPaths paths, @Nullable MemberName member, Duration ttl) {
        return new KeyValueDcs(new DcsClient(port, paths), member, ttl);
    }

    @Override
    protected Optional<DcsConnection> connect(int port, String namespace) {
        return Optional.of(
                new MemoryDcs(port).connect(Connections.context(ConfigDocument.EMPTY, namespace)));
    }
}
