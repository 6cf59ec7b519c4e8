package io.tamada.pg;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;

/// What depends on the version, on PostgreSQL 9.6, whose base backup always syncs.
@Tag("full")
class Postgres96Test extends RealPostgresTest {

    @Override
    Map<String, ?> version() {
        Map<String, Object> settings = new HashMap<>(UnpackedServer.settings("9.6"));
        settings.put("basebackup", List.of());
        return settings;
    }

    @Override
    boolean hasOutputPlugin() {
        return false;
    }
}
