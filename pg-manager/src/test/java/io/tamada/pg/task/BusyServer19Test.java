package io.tamada.pg.task;

import io.tamada.pg.UnpackedServer;
import java.util.Map;
import org.junit.jupiter.api.Tag;

/// Runs the tests of [BusyServerTest] on the newest supported version.
@Tag("full")
@Tag("versions")
class BusyServer19Test extends BusyServerTest {
    @Override
    protected Map<String, ?> version() {
        return UnpackedServer.settings("19");
    }
}
