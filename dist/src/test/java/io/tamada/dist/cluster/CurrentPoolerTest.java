package io.tamada.dist.cluster;

import io.tamada.dist.Programs;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;

/// The same with a current PgBouncer, which has `SHOW STATE` and reports a failed `RELOAD`.
@Tag("full")
class CurrentPoolerTest extends PoolerTest {

    @Override
    Path program() {
        return Programs.unpacked("pgbouncer-current", "bin/pgbouncer");
    }
}
