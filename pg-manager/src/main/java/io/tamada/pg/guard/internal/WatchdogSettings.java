package io.tamada.pg.guard.internal;

import io.tamada.configuration.keys.AgentKeys;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.internal.Values;
import java.nio.file.Path;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// The `watchdog` section of the configuration.
///
/// @param safetyMarginSeconds how long before lease expiry the watchdog fires; -1 for half of `ttl`
public record WatchdogSettings(Mode mode, Driver driver, Path device, long safetyMarginSeconds) {

    /// Whether a watchdog is used.
    public enum Mode {
        OFF,
        /// Use the watchdog if it is available.
        AUTOMATIC,
        /// The member cannot become the leader without a watchdog.
        REQUIRED
    }

    /// The type of the device.
    public enum Driver {
        /// A Linux kernel watchdog.
        LINUX,
        /// A file or pipe that receives the watchdog commands as text, for tests.
        TESTING
    }

    /// Parses the `watchdog` section.
    ///
    /// @throws IllegalArgumentException if the driver is unknown
    public static WatchdogSettings of(ConfigDocument section) {
        return new WatchdogSettings(
                mode(section.at("mode")),
                driver(section.at("driver")),
                Path.of(text(section.at("device"), AgentKeys.WATCHDOG_DEVICE.defaultValue())),
                Values.integer(section.at("safety_margin"))
                        .orElse(AgentKeys.WATCHDOG_SAFETY_MARGIN.defaultValue()));
    }

    private static Mode mode(@Nullable Object value) {
        return switch (text(value, AgentKeys.WATCHDOG_MODE.defaultValue())
                .toLowerCase(Locale.ROOT)) {
            case "required", "require" -> Mode.REQUIRED;
            case "automatic", "auto", "on", "true" -> Mode.AUTOMATIC;
            default -> Mode.OFF;
        };
    }

    private static Driver driver(@Nullable Object value) {
        String name = text(value, AgentKeys.WATCHDOG_DRIVER.defaultValue());
        return switch (name) {
            case "default" -> Driver.LINUX;
            case "testing" -> Driver.TESTING;
            default ->
                    throw new IllegalArgumentException(
                            "watchdog.driver: " + name + " is neither default nor testing");
        };
    }

    private static String text(@Nullable Object value, String whenAbsent) {
        return value == null ? whenAbsent : value.toString();
    }
}
