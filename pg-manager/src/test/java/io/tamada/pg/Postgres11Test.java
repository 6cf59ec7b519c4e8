package io.tamada.pg;

import java.util.Map;
import org.junit.jupiter.api.Tag;

/// The version-dependent tests on PostgreSQL 11.
@Tag("full")
@Tag("versions")
class Postgres11Test extends RealPostgresTest {

    @Override
    protected Map<String, ?> version() {
        return UnpackedServer.settings("11");
    }
}
