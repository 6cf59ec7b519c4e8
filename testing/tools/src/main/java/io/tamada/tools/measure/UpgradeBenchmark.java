package io.tamada.tools.measure;

import io.tamada.ha.time.SystemTime;
import io.tamada.ha.time.TimeSource;
import io.tamada.harness.Account;
import io.tamada.harness.AcknowledgedWrites;
import io.tamada.harness.Cluster;
import io.tamada.harness.ClusterBuilder;
import io.tamada.harness.Member;
import io.tamada.harness.Software;
import io.tamada.harness.Timings;
import io.tamada.tools.Screen;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/// Compares the write gap of a major upgrade with the time of `pg_upgrade --link` alone, on a copy
/// of the same data.
final class UpgradeBenchmark {

    private static final Duration WRITE_PAUSE = Duration.ofMillis(20);
    private static final Duration RECONNECT_PAUSE = Duration.ofMillis(50);

    /// With this row size, a megabyte has this many rows.
    private static final int ROWS_PER_MEGABYTE = 896;

    private final TimeSource time = new SystemTime();
    private final Software software;
    private final Path old;
    private final Path newer;

    private UpgradeBenchmark(Software software, Path old, Path newer) {
        this.software = software;
        this.old = old;
        this.newer = newer;
    }

    /// @param arguments working directory, distribution, old programs, new programs, then the sizes
    ///   in megabytes
    public static void main(String[] arguments)
            throws IOException, SQLException, InterruptedException {
        UpgradeBenchmark benchmark =
                new UpgradeBenchmark(
                        Software.tamada(Path.of(arguments[1])),
                        Path.of(arguments[2]),
                        Path.of(arguments[3]));
        System.out.println(
                "| Data | Replication | `pg_upgrade --link` alone | Write gap | Budget |\n|---|---|---|---|---|");
        boolean good = true;
        for (String size : List.of(arguments).subList(4, arguments.length)) {
            for (boolean strict : List.of(false, true)) {
                Path folder =
                        Files.createDirectory(Path.of(arguments[0], size + (strict ? "s" : "a")));
                good &= benchmark.measure(folder, Integer.parseInt(size), strict);
                run(folder.resolveSibling("."), "rm", "-rf", folder);
            }
        }
        System.exit(good ? 0 : 1);
    }

    private boolean measure(Path folder, int megabytes, boolean strict)
            throws IOException, SQLException, InterruptedException {
        try (Cluster cluster =
                new ClusterBuilder(folder, software, old)
                        .timings(Timings.DEFAULT)
                        .dynamic(
                                "{synchronous_mode: %1$s, synchronous_mode_strict: %1$s}"
                                        .formatted(strict))
                        .start()) {
            Member leader = cluster.awaitPrimary();
            leader.query("CREATE TABLE big (n int, filler char(1024))");
            for (int i = 0; i < megabytes; i += 50) {
                leader.query(
                        "INSERT INTO big SELECT generate_series(1, "
                                + Math.min(50, megabytes - i) * ROWS_PER_MEGABYTE
                                + "), ''");
                // In steps, because one run could outlast the timeout of a query.
                leader.query("VACUUM big");
            }
            Duration alone = alone(leader, Files.createDirectory(folder.resolve("alone")));
            try (AcknowledgedWrites writer =
                    new AcknowledgedWrites(cluster.members(), WRITE_PAUSE, RECONNECT_PAUSE)) {
                writer.awaitMore(10);
                long from = time.nanos();
                cluster.ctl("upgrade", "--bin-dir", newer.toString(), "--force");
                writer.awaitMore(10);
                Duration gap = writer.longestGapSince(from);
                Duration budget = alone.plusSeconds(strict ? 6 : 3);
                int lost = writer.lost().size();
                System.out.printf(
                        Locale.ROOT,
                        "| %d MB | %s | %s | %s%s | %s |%n",
                        megabytes,
                        strict ? "strictly synchronous" : "asynchronous",
                        Screen.seconds(alone),
                        Screen.seconds(gap),
                        lost == 0 ? "" : ", " + lost + " commits lost",
                        Screen.seconds(budget));
                return lost == 0 && gap.compareTo(budget) <= 0;
            }
        }
    }

    private Duration alone(Member leader, Path folder) throws IOException, InterruptedException {
        run(
                folder,
                old.resolve("pg_basebackup"),
                "--no-password",
                "--checkpoint=fast",
                "--pgdata=old",
                "--host=" + leader.host().address(),
                "--port=" + leader.postgresPort(),
                "--username=" + Account.REPLICATION.user());
        Files.writeString(folder.resolve("old/postgresql.conf"), "");
        Files.writeString(folder.resolve("old/pg_hba.conf"), "local all all trust\n");
        // Completes the recovery, and shuts down at the end of its input.
        run(folder, old.resolve("postgres"), "--single", "-D", "old", "postgres");
        run(
                folder,
                newer.resolve("initdb"),
                "--username=postgres",
                "--data-checksums",
                "--encoding=UTF8",
                "--locale=C",
                "new");
        long from = time.nanos();
        run(
                folder,
                newer.resolve("pg_upgrade"),
                "--link",
                "--username=postgres",
                "--old-bindir=" + old,
                "--old-datadir=old",
                "--new-datadir=new");
        return Duration.ofNanos(time.nanos() - from);
    }

    private static void run(Path directory, Object... command)
            throws IOException, InterruptedException {
        ProcessBuilder builder =
                new ProcessBuilder(Stream.of(command).map(Object::toString).toList())
                        .directory(directory.toFile())
                        .redirectErrorStream(true);
        builder.environment().put("PGPASSWORD", Account.REPLICATION.password());
        Process process = builder.start();
        process.getOutputStream().close();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (process.waitFor() != 0) {
            throw new IOException(command[0] + " failed: " + output);
        }
    }
}
