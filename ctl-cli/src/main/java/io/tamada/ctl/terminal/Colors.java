package io.tamada.ctl.terminal;

import io.tamada.ctl.HostEnvironment;

/// ANSI colors, used only on a terminal and only if `NO_COLOR` is not set.
///
/// @param on false leaves all text unchanged
public record Colors(boolean on) {

    public static final Colors NONE = new Colors(false);

    private static final String PLAIN = "\033[0m";

    public static Colors of(HostEnvironment host) {
        return new Colors(
                host.console().isTerminal()
                        && host.environment().getOrDefault("NO_COLOR", "").isEmpty());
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

    private String in(String color, String text) {
        return on ? color + text + PLAIN : text;
    }
}
