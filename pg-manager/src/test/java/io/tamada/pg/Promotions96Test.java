package io.tamada.pg;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;

/// The layout of the WAL and the handling of history files, on the oldest supported version.
@Tag("full")
class Promotions96Test extends PromotionsTest {

    @Override
    Map<String, ?> version() {
        Map<String, Object> settings = new HashMap<>(UnpackedServer.settings("9.6"));
        // Its pg_basebackup has no --no-sync.
        settings.put("basebackup", List.of());
        return settings;
    }
}
