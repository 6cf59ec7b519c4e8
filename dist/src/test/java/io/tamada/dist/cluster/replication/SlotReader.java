package io.tamada.dist.cluster.replication;

import io.tamada.harness.Account;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// A consumer of changes: PostgreSQL's own `pg_recvlogical`, started again on the present primary
/// whenever its connection ends.
final class SlotReader implements AutoCloseable {

    /// What `test_decoding` says of a row of [io.tamada.harness.AcknowledgedWrites].
    private static final Pattern ROW =
            Pattern.compile("table public\\.written: INSERT: id\\[bigint]:(\\d+)");

    private final ProcessBuilder program;
    private final Set<Long> seen = ConcurrentHashMap.newKeySet();
    private final CountDownLatch closing = new CountDownLatch(1);
    private final Thread thread;
    private volatile @Nullable Process running;

    SlotReader(Path programs, List<Integer> ports, String slot) {
        String hosts =
                IntStream.range(0, ports.size())
                        .mapToObj(_ -> "127.0.0.1")
                        .collect(Collectors.joining(","));
        String connection =
                "host="
                        + hosts
                        + " port="
                        + ports.stream().map(String::valueOf).collect(Collectors.joining(","))
                        + " user="
                        + Account.REPLICATION.user()
                        + " dbname=postgres connect_timeout=2 target_session_attrs=read-write";
        program =
                new ProcessBuilder(
                                programs.resolve("pg_recvlogical").toString(),
                                "--dbname=" + connection,
                                "--slot=" + slot,
                                "--start",
                                "--no-loop",
                                "--status-interval=1",
                                "--fsync-interval=1",
                                "--file=-")
                        .redirectError(ProcessBuilder.Redirect.DISCARD);
        program.environment().put("PGPASSWORD", Account.REPLICATION.password());
        thread = Thread.ofPlatform().name("slot-reader").start(this::run);
    }

    private void run() {
        try {
            while (!closing.await(100, TimeUnit.MILLISECONDS)) {
                readOnce();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void readOnce() {
        try {
            Process process = program.start();
            running = process;
            try (BufferedReader lines = process.inputReader()) {
                for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                    Matcher row = ROW.matcher(line);
                    if (row.find()) {
                        seen.add(Long.valueOf(row.group(1)));
                    }
                }
            }
        } catch (IOException e) {
            // Its end is the end of the stream; the next is started.
        }
    }

    /// Every row that came so far.
    Set<Long> seen() {
        return seen;
    }

    @Override
    public void close() {
        closing.countDown();
        try {
            while (!thread.join(Duration.ofMillis(50))) {
                Process process = running;
                if (process != null) {
                    process.destroy();
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
