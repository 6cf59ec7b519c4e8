package io.tamada.pg;

import java.util.Map;
import org.junit.jupiter.api.Tag;

/// The version-dependent tests on PostgreSQL 10.
@Tag("full")
@Tag("versions")
class Postgres10Test extends RealPostgresTest {

    @Override
    protected Map<String, ?> version() {
        return UnpackedServer.settings("10");
    }
}
