package io.tamada.pg.task;

import io.tamada.pg.UnpackedServer;
import java.util.Map;
import org.junit.jupiter.api.Tag;

/// Runs the tests of [ReplayBlockersTest] on the newest supported version.
@Tag("full")
@Tag("versions")
class ReplayBlockers19Test extends ReplayBlockersTest {
    @Override
    protected Map<String, ?> version() {
        return UnpackedServer.settings("19");
    }
}
