package io.tamada.ctl;

import io.tamada.client.Sleeper;
import io.tamada.ctl.terminal.Console;
import io.tamada.ha.time.TimeSource;
import java.nio.file.Path;
import java.time.ZoneId;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Everything that the tool uses from its host, so that tests can replace it.
///
/// @param environment the environment variables
/// @param home the user's home directory
/// @param zone the user's time zone
/// @param stores the class loader for DCS backends
/// @param memberFile where the packages expect the configuration of this host's member
/// @param asPatronictl whether the tool was started by that name
public record HostEnvironment(
        Console console,
        Map<String, String> environment,
        Path home,
        TimeSource time,
        ZoneId zone,
        Sleeper sleeper,
        ClassLoader stores,
        Path memberFile,
        boolean asPatronictl) {

    /// The value of a variable; null if it is unset or empty, because environment files often
    /// define empty variables.
    public static @Nullable String variable(Map<String, String> environment, String name) {
        String value = environment.get(name);
        return value == null || value.isEmpty() ? null : value;
    }
}
