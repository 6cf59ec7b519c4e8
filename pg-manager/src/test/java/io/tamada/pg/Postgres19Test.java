package io.tamada.pg;

import java.util.Map;

/// The version-dependent tests on PostgreSQL 19.
class Postgres19Test extends RealPostgresTest {

    @Override
    protected Map<String, ?> version() {
        return UnpackedServer.settings("19");
    }
}
