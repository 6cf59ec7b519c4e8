package io.tamada.pg;

import java.util.Map;
import org.junit.jupiter.api.Tag;

/// The same on the oldest supported version.
@Tag("full")
class SameAsBareCommand96Test extends SameAsBareCommandTest {

    @Override
    Map<String, ?> version() {
        return UnpackedServer.settingsWithSyncedBackup("9.6");
    }
}
