package io.tamada.pg;

import java.util.Map;

/// What depends on the version, on PostgreSQL 19.
class Postgres19Test extends RealPostgresTest {

    @Override
    protected Map<String, ?> version() {
        return UnpackedServer.settings("19");
    }
}
