package io.tamada.ctl;

import io.tamada.client.internal.Pauses;
import io.tamada.ctl.terminal.Console;
import io.tamada.ha.time.TimeSource;
import java.nio.file.Path;
import java.time.ZoneId;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// All that the tool has from the machine it runs on, so that a test can be the machine.
///
/// @param environment the process's variables
/// @param home the operator's home folder
/// @param zone the operator's time zone
/// @param stores where backends are looked for
public record World(
        Console console,
        Map<String, String> environment,
        Path home,
        TimeSource time,
        ZoneId zone,
        Pauses pauses,
        ClassLoader stores) {

    /// The value of a variable; null also when it is empty, as files that set variables often leave
    /// them.
    public static @Nullable String variable(Map<String, String> environment, String name) {
        String value = environment.get(name);
        return value == null || value.isEmpty() ? null : value;
    }
}
