package io.tamada.pg.os;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Consumer;

/// Logs a limited number of output lines from one run of a user's command. Not thread-safe.
final class ScriptLog implements Consumer<String> {
    private static final System.Logger LOG = System.getLogger(ScriptLog.class.getName());
    private static final int LINES_MAX = 100;
    private static final int LAST_LINES = 10;
    private static final int LENGTH_MAX = 1000;

    private final String name;
    private final Deque<String> last = new ArrayDeque<>();
    private long count;

    ScriptLog(String name) {
        this.name = name;
    }

    @Override
    public void accept(String line) {
        String text =
                line.substring(0, Math.min(line.length(), LENGTH_MAX))
                        .replaceAll("\\p{Cntrl}", " ");
        if (++count <= LINES_MAX) {
            log(text);
            return;
        }
        last.addLast(text);
        if (last.size() > LAST_LINES) {
            last.removeFirst();
        }
    }

    /// Logs the last lines, which are the likeliest to have an error.
    void end() {
        if (count > LINES_MAX + LAST_LINES) {
            log("(" + (count - LINES_MAX - LAST_LINES) + " lines left out)");
        }
        last.forEach(this::log);
    }

    private void log(String text) {
        LOG.log(System.Logger.Level.INFO, "{0}: {1}", name, text);
    }
}
