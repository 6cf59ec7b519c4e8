package io.tamada.pg;

import java.util.Map;
import org.junit.jupiter.api.Tag;

/// The version-dependent tests on PostgreSQL 17.
@Tag("full")
@Tag("versions")
class Postgres17Test extends RealPostgresTest {

    @Override
    protected Map<String, ?> version() {
        return UnpackedServer.settings("17");
    }
}
