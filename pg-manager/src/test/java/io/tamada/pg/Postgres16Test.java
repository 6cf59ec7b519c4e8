package io.tamada.pg;

import java.util.Map;
import org.junit.jupiter.api.Tag;

/// The version-dependent tests on PostgreSQL 16.
@Tag("full")
@Tag("versions")
class Postgres16Test extends RealPostgresTest {

    @Override
    protected Map<String, ?> version() {
        return UnpackedServer.settings("16");
    }
}
