package io.tamada.ctl.terminal;

import io.tamada.ctl.World;

/// Colours for people: on a terminal only, and not where `NO_COLOR` is set to anything.
///
/// @param on false leaves every text as it is
public record Paint(boolean on) {

    public static final Paint NONE = new Paint(false);

    private static final String PLAIN = "\033[0m";

    public static Paint of(World world) {
        return new Paint(
                world.console().isTerminal()
                        && world.environment().getOrDefault("NO_COLOR", "").isEmpty());
    }

    public String red(String text) {
        return in("\033[31m", text);
    }

    public String green(String text) {
        return in("\033[32m", text);
    }

    public String yellow(String text) {
        return in("\033[33m", text);
    }

    String cyan(String text) {
        return in("\033[36m", text);
    }

    private String in(String colour, String text) {
        return on ? colour + text + PLAIN : text;
    }
}
