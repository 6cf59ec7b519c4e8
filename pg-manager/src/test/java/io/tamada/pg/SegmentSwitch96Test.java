package io.tamada.pg;

import java.util.Map;
import org.junit.jupiter.api.Tag;

/// The statements of the segment switch, with the names that PostgreSQL 9.6 uses.
@Tag("full")
class SegmentSwitch96Test extends SegmentSwitchTest {

    @Override
    Map<String, ?> version() {
        return UnpackedServer.settingsWithSyncedBackup("9.6");
    }
}
