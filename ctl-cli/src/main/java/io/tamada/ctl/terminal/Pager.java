package io.tamada.ctl.terminal;

import io.tamada.ctl.Ctl;
import io.tamada.ctl.CtlError;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;

/// Shows a diff: colored and paged on a terminal, otherwise as plain text.
public record Pager(Ctl ctl) {

    private static final List<String> DEFAULTS = List.of("less", "more");

    public void show(List<String> diff) {
        Console console = ctl.console();
        if (!console.isTerminal()) {
            diff.forEach(console::line);
            return;
        }
        Colors colors = Colors.of(ctl.host());
        List<String> lines = diff.stream().map(line -> colored(line, colors)).toList();
        String pager = Executables.find("PAGER", DEFAULTS, ctl.host().environment()).orElse("");
        if (pager.isEmpty() || !page(pager, lines)) {
            lines.forEach(console::line);
        }
    }

    private static String colored(String line, Colors colors) {
        return switch (line.isEmpty() ? ' ' : line.charAt(0)) {
            case '+' -> colors.green(line);
            case '-' -> colors.red(line);
            case '@' -> colors.cyan(line);
            default -> line;
        };
    }

    private static boolean page(String pager, List<String> lines) {
        ProcessBuilder builder = new ProcessBuilder("/bin/sh", "-c", "exec " + pager);
        builder.redirectOutput(ProcessBuilder.Redirect.INHERIT);
        builder.redirectError(ProcessBuilder.Redirect.INHERIT);
        // Pass colors through, and exit at once if the text fits on the screen.
        builder.environment().putIfAbsent("LESS", "-FRX");
        try {
            Process process = builder.start();
            try (var in = process.getOutputStream()) {
                in.write((String.join("\n", lines) + "\n").getBytes(StandardCharsets.UTF_8));
            }
            return process.waitFor() == 0;
        } catch (IOException e) {
            return false;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CtlError.Aborted();
        }
    }
}
