package io.tamada.pg;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;

/// The statements of the segment switch, with the names that PostgreSQL 9.6 uses.
@Tag("full")
class SegmentSwitch96Test extends SegmentSwitchTest {

    @Override
    Map<String, ?> version() {
        Map<String, Object> settings = new HashMap<>(UnpackedServer.settings("9.6"));
        // Its pg_basebackup has no --no-sync.
        settings.put("basebackup", List.of());
        return settings;
    }
}
