package example.store;

import io.tamada.dcs.KeyPaths;
import io.tamada.dcs.KeyValueDcs;
import io.tamada.ha.dcs.DcsCapabilities;
import io.tamada.ha.dcs.DistributedConfigStore;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.time.TimeSource;
import io.tamada.testkit.DcsContract;
import io.tamada.testkit.DcsHarness;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.io.TempDir;

/// Runs the contract tests that every backend must pass. The harness only defines how to open the
/// DCS, advance time, and make the DCS unreachable.
class FileStoreTest extends DcsContract {

    @TempDir Path directory;

    @Override
    protected DcsHarness newHarness() {
        return new Harness(directory.resolve("store.json"));
    }

    private static final class Harness implements DcsHarness {
        private final Path path;
        private final AtomicLong offset = new AtomicLong();
        private boolean silenced;

        Harness(Path path) {
            this.path = path;
        }

        @Override
        public DcsCapabilities capabilities() {
            Duration least = Duration.ofMillis(1);
            return new DcsCapabilities(true, DcsCapabilities.Expiry.STORE, least, least, false, false);
        }

        @Override
        public DistributedConfigStore open(MemberName member, Duration ttl) {
            KeyPaths paths = KeyPaths.of("/service", "demo", null);
            return new KeyValueDcs(new FileStore(new SharedFile(path, time()), paths), member, ttl);
        }

        @Override
        public Optional<DistributedConfigStore> openNeighbor() {
            KeyPaths paths = KeyPaths.of("/service", "demo2", null);
            return Optional.of(new KeyValueDcs(new FileStore(new SharedFile(path, time()), paths), null, ttl()));
        }

        /// The system clock, which [#pass] advances.
        @Override
        public TimeSource time() {
            return new TimeSource() {
                @Override
                public long nanos() {
                    return System.nanoTime() + offset.get();
                }

                @Override
                public Instant wall() {
                    return Instant.now();
                }
            };
        }

        @Override
        public void pass(Duration duration) {
            offset.addAndGet(duration.toNanos());
        }

        /// Holding the file makes the DCS unreachable for all other users.
        @Override
        public void silence(boolean silent) {
            if (silent && !silenced) {
                SharedFile.lockOf(path).acquireUninterruptibly();
            } else if (!silent && silenced) {
                SharedFile.lockOf(path).release();
            }
            silenced = silent;
        }

        @Override
        public void close() {
            silence(false);
        }
    }
}
