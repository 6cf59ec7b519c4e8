package io.tamada.pg.task;

import io.tamada.pg.UnpackedServer;
import java.util.Map;
import org.junit.jupiter.api.Tag;

/// Runs the tests of [ReplayBlockersTest] on the oldest version that shows these waits.
@Tag("full")
@Tag("versions")
class ReplayBlockers13Test extends ReplayBlockersTest {
    @Override
    protected Map<String, ?> version() {
        return UnpackedServer.settings("13");
    }
}
