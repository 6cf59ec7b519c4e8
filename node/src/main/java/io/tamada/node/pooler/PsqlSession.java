package io.tamada.node.pooler;

import io.tamada.ha.port.PlatformThreads;
import io.tamada.ha.time.Deadline;
import io.tamada.pg.os.Command;
import io.tamada.pg.os.CommandRunner;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/// One connection through a running `psql`, so that a statement starts no process. The JDBC driver
/// cannot log in to PgBouncer's admin console. Not thread-safe.
final class PsqlSession implements AutoCloseable {

    private static final int REPLIES_MAX = 4;
    private static final int LINES_MAX = 20_000;
    private static final long POLL_MILLIS = 20;

    private final Process process;
    private final Writer input;
    private final String endOfReply = UUID.randomUUID().toString();
    private final BlockingQueue<Reply> replies = new ArrayBlockingQueue<>(REPLIES_MAX);

    /// The output for one line of input.
    ///
    /// @param complete false if `psql` has exited
    record Reply(List<String> lines, boolean complete) {

        /// Returns the rows of a result with several columns.
        ///
        /// @throws IOException if the statement failed
        List<Map<String, String>> rows() throws IOException {
            List<String[]> table =
                    lines.stream()
                            .map(line -> line.split("\0", -1))
                            .filter(fields -> fields.length > 1)
                            .toList();
            if (table.isEmpty()) {
                throw new IOException(text());
            }
            String[] header = table.getFirst();
            List<Map<String, String>> rows = new ArrayList<>();
            for (String[] fields : table.subList(1, table.size())) {
                Map<String, String> row = new HashMap<>();
                for (int i = 0; i < header.length && fields.length == header.length; i++) {
                    row.put(header[i], fields[i]);
                }
                rows.add(row);
            }
            return rows;
        }

        boolean isTruncated() {
            return lines.size() >= LINES_MAX;
        }

        /// Returns all output on one line. A command that succeeds has none.
        String text() {
            return String.join(" ", lines).replaceAll("\\s+", " ").strip();
        }
    }

    /// Starts `psql`.
    ///
    /// @param psql the program with its connection settings
    PsqlSession(Command psql) throws IOException {
        process =
                builder(psql.plus(List.of("-qA", "--field-separator-zero", "--pset=footer=off")))
                        .redirectErrorStream(true)
                        .start();
        input = process.outputWriter(StandardCharsets.UTF_8);
        PlatformThreads.start("pgbouncer-console", this::read);
    }

    static ProcessBuilder builder(Command command) {
        ProcessBuilder builder = new ProcessBuilder(command.argv());
        CommandRunner.removeAgentVariables(builder.environment());
        builder.environment().putAll(command.environment());
        return builder;
    }

    private void read() {
        List<String> lines = new ArrayList<>();
        try (BufferedReader output = process.inputReader(StandardCharsets.UTF_8)) {
            for (String line = output.readLine(); line != null; line = output.readLine()) {
                if (line.equals(endOfReply)) {
                    boolean _ = replies.offer(new Reply(lines, true));
                    lines = new ArrayList<>();
                } else if (lines.size() < LINES_MAX) {
                    lines.add(line);
                }
            }
        } catch (IOException e) {
            lines.add(e.toString());
        }
        boolean _ = replies.offer(new Reply(lines, false));
    }

    /// Sends statements. `psql` runs all of them even if the agent is killed in between.
    ///
    /// @param stillWanted false ends the wait early
    /// @throws IOException if there is no reply; the session is then unusable
    Reply run(String statements, Deadline by, BooleanSupplier stillWanted)
            throws IOException, InterruptedException {
        try {
            input.write(statements + ";\n\\echo " + endOfReply + "\n");
            input.flush();
        } catch (IOException _) {
            // The program has exited, and its output says why.
        }
        while (!by.hasPassed() && stillWanted.getAsBoolean()) {
            Reply reply = replies.poll(POLL_MILLIS, TimeUnit.MILLISECONDS);
            if (reply != null && !reply.complete()) {
                throw new IOException(reply.text());
            }
            if (reply != null) {
                return reply;
            }
        }
        throw new IOException("no response to " + statements);
    }

    /// An idle `psql` logs out at the end of its input. One that waits for a reply is killed.
    @Override
    public void close() {
        try {
            input.close();
            boolean _ = process.waitFor(POLL_MILLIS, TimeUnit.MILLISECONDS);
        } catch (IOException _) {
            // It has exited already.
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        process.destroyForcibly();
    }
}
