package io.tamada.pg;

import java.util.Map;

/// The version-dependent tests on PostgreSQL 9.6, whose base backup always syncs.
class Postgres96Test extends RealPostgresTest {

    @Override
    protected Map<String, ?> version() {
        return UnpackedServer.settingsWithSyncedBackup("9.6");
    }

    @Override
    boolean hasOutputPlugin() {
        return false;
    }
}
