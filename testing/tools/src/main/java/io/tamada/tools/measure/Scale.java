package io.tamada.tools.measure;

import io.tamada.ha.time.SystemTime;
import io.tamada.ha.time.TimeSource;
import io.tamada.harness.AcknowledgedWrites;
import io.tamada.harness.Cluster;
import io.tamada.harness.ClusterBuilder;
import io.tamada.harness.Member;
import io.tamada.harness.Shell;
import io.tamada.harness.Software;
import io.tamada.harness.Timings;
import io.tamada.testkit.internal.Eventually;
import io.tamada.tools.Screen;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/// Runs the main operations at a usual size and at ten times that. The members are a size of their
/// own, because twelve copies of the large data do not fit on one host.
@NullMarked
final class Scale {
    private static final Duration TIMEOUT = Duration.ofMinutes(30);
    private static final List<String> PATHS =
            List.of(
                    "/patroni",
                    "/cluster",
                    "/verdict",
                    "/history",
                    "/metrics",
                    "/live",
                    "/trend",
                    "/config",
                    "/config-history",
                    "/upgrade",
                    "/openapi.json",
                    "/journal?limit=1000",
                    "/journal?limit=1000&observations=true");

    /// Creates the files, and the timelines without running that many promotions.
    private String bootstrap(Size size) {
        return """
        #!/bin/sh -e
        data=${2#--datadir=}
        '%1$s/initdb' --no-sync --data-checksums --username=postgres --encoding=UTF8 --locale=C "$data"
        '%1$s/pg_resetwal' --next-wal-file=$(printf %%08X0000000000000020 %3$d) "$data"
        cd "$data/pg_wal"
        awk 'BEGIN { for (t = 2; t <= %3$d; t++) { text = text sprintf("%%d\\t0/%%X\\tno recovery target specified\\n", t - 1, 33554432 + t * 8); file = sprintf("%%08X.history", t); printf "%%s", text > file; close(file) } }'
        cd ../base/5
        seq 10000001 $((10000000 + %2$d)) | xargs --no-run-if-empty touch
        """
                .formatted(programs, size.files(), size.timelines());
    }

    private record Size(
            String title, int members, int files, int databases, int slots, int timelines) {}

    private static final List<Size> SIZES =
            List.of(
                    new Size("Usual", 3, 50_000, 20, 50, 200),
                    new Size("Large", 3, 1_000_000, 200, 500, 2_000),
                    new Size("12 members", 12, 0, 0, 0, 1));

    private interface Step {
        void run() throws Exception;
    }

    private final TimeSource time = new SystemTime();
    private final Map<String, List<String>> rows = new LinkedHashMap<>();
    private final Software software;
    private final Path programs;
    private final Path newer;

    private Scale(Software software, Path programs, Path newer) {
        this.software = software;
        this.programs = programs;
        this.newer = newer;
    }

    /// @param arguments working directory, distribution, PostgreSQL's programs and those of a newer
    ///   version
    public static void main(String[] arguments) throws Exception {
        Scale scale =
                new Scale(
                        Software.tamada(Path.of(arguments[1])),
                        Path.of(arguments[2]),
                        Path.of(arguments[3]));
        for (Size size : SIZES) {
            Path folder =
                    Files.createDirectory(Path.of(arguments[0], "scale-" + SIZES.indexOf(size)));
            scale.measure(size, folder);
            new Shell(Path.of("/"), Map.of(), TIMEOUT).run("rm", "-rf", folder);
        }

        System.out.println(
                "\n| |"
                        + SIZES.stream()
                                .map(size -> " " + size.title() + " |")
                                .collect(Collectors.joining()));
        System.out.println("|---".repeat(SIZES.size() + 1) + "|");
        scale.rows.forEach((name, cells) ->
                System.out.println("| " + name + " | " + String.join(" | ", cells) + " |"));
        System.exit(0);
    }

    private void measure(Size size, Path folder) throws Exception {
        Path script = Files.writeString(folder.resolve("bootstrap"), bootstrap(size));
        Shell.PLAIN.run("chmod", "+x", script.toString());
        try (Cluster cluster =
                new ClusterBuilder(folder, software, programs)
                        .members(size.members())
                        .observers(size.members() - 3)
                        .timings(Timings.DEFAULT)
                        .dynamic("synchronous_mode: false")
                        .settings(
                                "bootstrap: {method: prepared, prepared: {command: '%s'}}"
                                        .formatted(script))
                        .parameters(
                                "wal_level: logical",
                                "max_wal_senders: 20",
                                "max_replication_slots: " + (size.slots() + 20))
                        .build()) {
            for (Member member : cluster.members()) {
                member.start();
            }
            awaitHealthy(cluster);
            fill(cluster, size);
            operate(cluster, size);
        }
    }

    private static void fill(Cluster cluster, Size size) throws Exception {
        Member primary = cluster.awaitPrimary();
        for (int i = 0; i < size.databases(); i++) {
            primary.query("CREATE DATABASE db" + i);
        }
        Map<String, String> slot =
                Map.of("type", "logical", "database", "postgres", "plugin", "pgoutput");
        cluster.configure(
                Map.of(
                        "slots",
                        IntStream.range(0, size.slots())
                                .boxed()
                                .collect(Collectors.toMap(i -> "s" + i, _ -> slot))));
        awaitComplete(cluster, size);
    }

    /// A standby restarts once more to get the copies of the slots.
    private static void awaitComplete(Cluster cluster, Size size) {
        for (Member member : cluster.members()) {
            Eventually.await(
                    member + " has the slots",
                    TIMEOUT,
                    () ->
                            member.query(
                                            "SELECT count(*) FROM pg_replication_slots WHERE slot_type = 'logical'")
                                    .equals(Integer.toString(size.slots())));
        }
        awaitHealthy(cluster);
    }

    private void operate(Cluster cluster, Size size) throws Exception {
        try (AcknowledgedWrites writer = new AcknowledgedWrites(cluster.members())) {
            writer.awaitMore(10);
            Member first = cluster.awaitPrimary();
            Member second = cluster.standbys().getFirst();
            gap("Write gap of a switchover", writer, () -> cluster.switchOver(first, second));
            awaitComplete(cluster, size);
            gap(
                    "Write gap of a failover",
                    writer,
                    () -> {
                        second.killHost();
                        cluster.awaitPrimaryAmong(cluster.membersExcept(second));
                    });
            timed(
                    "Rejoin of the former primary",
                    () -> {
                        second.start();
                        awaitComplete(cluster, size);
                    });
        }

        Member standby = cluster.standbys().getFirst();
        String before = standby.startTime();
        timed(
                "`reinit`",
                () -> {
                    standby.rest().post("/reinitialize", Map.of("force", true));
                    Eventually.await(
                            "it is rebuilt", TIMEOUT, () -> !standby.startTime().equals(before));
                    awaitComplete(cluster, size);
                });
        timed("`tamadactl doctor`", () -> cluster.control("", "doctor"));
        timed(
                "`tamadactl upgrade --check`",
                () ->
                        new Shell(standby.folder(), standby.environment(), TIMEOUT)
                                .attempt(
                                        "",
                                        software.ctl(),
                                        "-c",
                                        standby.configuration(),
                                        "upgrade",
                                        "--check",
                                        "--bin-dir",
                                        newer));
        timed(
                "Every `GET`",
                () -> {
                    for (String path : PATHS) {
                        standby.rest().read(path);
                    }
                });
        long heap = 0;
        for (Member member : cluster.members()) {
            heap = Math.max(heap, liveHeap(member));
        }
        add("Largest live heap of an agent", (heap >> 20) + " MB");
    }

    private static void awaitHealthy(Cluster cluster) {
        Eventually.await("the cluster is healthy", TIMEOUT, cluster::isHealthy);
    }

    private void gap(String name, AcknowledgedWrites writer, Step step) throws Exception {
        long from = time.nanos();
        step.run();
        writer.awaitMore(10);
        add(name, Screen.seconds(writer.longestGapSince(from)));
    }

    private void timed(String name, Step step) throws Exception {
        long from = time.nanos();
        step.run();
        add(name, Screen.seconds(Duration.ofNanos(time.nanos() - from)));
    }

    private void add(String name, String cell) {
        System.out.println(name + ": " + cell);
        rows.computeIfAbsent(name, _ -> new ArrayList<>()).add(cell);
    }

    /// The histogram follows a full collection, and its last word is the sum of all bytes.
    private static long liveHeap(Member member) throws IOException, InterruptedException {
        String histogram =
                Shell.PLAIN
                        .run(
                                Path.of(System.getProperty("java.home"), "bin", "jcmd").toString(),
                                Long.toString(member.agent().orElseThrow().pid()),
                                "GC.class_histogram")
                        .strip();
        return Long.parseLong(histogram.substring(histogram.lastIndexOf(' ') + 1));
    }
}
