package io.tamada.tools.demo;

import io.tamada.ha.time.SystemTime;
import io.tamada.ha.time.TimeSource;
import io.tamada.harness.Account;
import io.tamada.harness.AcknowledgedWrites;
import io.tamada.harness.Cluster;
import io.tamada.harness.ClusterBuilder;
import io.tamada.harness.Member;
import io.tamada.harness.PrivateFiles;
import io.tamada.harness.Software;
import io.tamada.harness.Timings;
import io.tamada.tools.Screen;
import io.tamada.tools.StepFailed;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/// Starts a cluster, writes to it continuously, and measures the write gaps of a PostgreSQL crash,
/// a host failure and a switchover.
///
/// Started by the script `demo` at the top of the source tree, which documents the options.
public final class Demo {

    private static final Duration PATIENCE = Duration.ofSeconds(60);

    /// Shorter than the TTL: recovery from these events must not wait for the lease to expire.
    private static final Duration GAP_MAX = Duration.ofSeconds(Timings.FAST.ttl()).minusMillis(500);

    private static final Duration HOST_GAP_MAX = Duration.ofSeconds(Timings.FAST.ttl() + 5);

    /// Short, so that the gaps are measured precisely.
    private static final Duration WRITE_PAUSE = Duration.ofMillis(5);

    private final TimeSource time = new SystemTime();
    private final Screen screen = new Screen(time);
    private final List<Result> results = new ArrayList<>();
    private final List<String> slowSteps = new ArrayList<>();
    private final List<String> failures = new ArrayList<>();
    private final Cluster cluster;
    private final Path folder;
    private final Path tamadactl;
    private final boolean synchronous;
    private final int size;

    /// @param gap the longest time between two acknowledged writes
    private record Result(String step, Duration gap, int lost) {}

    private interface Event {
        void happen() throws IOException, InterruptedException;
    }

    private Demo(Cluster cluster, Path folder, Path tamadactl, boolean synchronous) {
        this.cluster = cluster;
        this.folder = folder;
        this.tamadactl = tamadactl;
        this.synchronous = synchronous;
        this.size = cluster.members().size();
    }

    /// @param arguments working directory, distribution, PostgreSQL binary directory, number of
    ///   members, then any of `sync`, `async`, `keep`, `check`, `pooler`, `upgrade`
    public static void main(String[] arguments) throws IOException, InterruptedException {
        Locale.setDefault(Locale.ROOT);
        Path folder = Path.of(arguments[0]);
        List<String> flags = List.of(arguments).subList(4, arguments.length);
        boolean faults = !flags.contains("pooler") && !flags.contains("upgrade");
        boolean quorum = faults && !flags.contains("sync") && !flags.contains("async");
        boolean synchronous = quorum || flags.contains("sync");
        Software software = Software.tamada(Path.of(arguments[1]));
        Cluster cluster =
                new ClusterBuilder(folder, software, Path.of(arguments[2]))
                        .members(Integer.parseInt(arguments[3]))
                        .timings(faults ? Timings.FAST : Timings.TESTS)
                        .dynamic(
                                quorum
                                        ? "{synchronous_mode: quorum, synchronous_mode_strict: %s, failsafe_mode: quorum}"
                                                .formatted(Integer.parseInt(arguments[3]) >= 3)
                                        : "synchronous_mode: " + synchronous)
                        .build();
        Thread cleanUp = new Thread(() -> cleanUp(cluster));
        Runtime.getRuntime().addShutdownHook(cleanUp);
        if (flags.contains("pooler")) {
            Path pgbouncer = folder.resolve("pgbouncer/bin/pgbouncer");
            System.exit(new PoolerDemo(cluster, Path.of(arguments[2])).run(pgbouncer) ? 0 : 1);
        }
        if (flags.contains("upgrade")) {
            System.exit(
                    new UpgradeDemo(cluster).run(Path.of(System.getenv("TAMADA_NEW_BIN_DIR")))
                            ? 0
                            : 1);
        }
        Demo demo = new Demo(cluster, folder, software.ctl(), synchronous);
        demo.run();
        Outcome outcome = Outcome.of(flags, demo.failures, demo.slowSteps);
        outcome.messages().forEach(System.out::println);
        if (outcome.keepsCluster()) {
            demo.showConnection();
            Runtime.getRuntime().removeShutdownHook(cleanUp);
        }
        // The exit code reports a failure even without `--check`.
        System.exit(outcome.exitCode());
    }

    private static void cleanUp(Cluster cluster) {
        System.out.println("\n   stopping everything");
        cluster.close();
    }

    private void run() {
        try {
            play();
        } catch (StepFailed | IOException | AssertionError e) {
            failures.add(e.getMessage());
            System.out.println(cluster.logs());
        } catch (InterruptedException e) {
            failures.add("interrupted");
        }
    }

    private void play() throws IOException, InterruptedException {
        long begin = time.nanos();
        screen.title(
                size
                        + (size == 1 ? " member" : " members")
                        + " with the embedded DCS"
                        + (synchronous ? ", synchronous replication" : ""));
        cluster.start();
        screen.await("a primary accepts writes", PATIENCE, () -> cluster.primary().isPresent());
        try (AcknowledgedWrites writer =
                new AcknowledgedWrites(cluster.members(), WRITE_PAUSE, WRITE_PAUSE)) {
            screen.await("first write acknowledged", PATIENCE, () -> writer.count() > 0);
            whole();
            screen.say(
                    "time since the start: "
                            + Screen.seconds(Duration.ofNanos(time.nanos() - begin)));
            show();

            screen.title("continuous writes");
            long from = time.nanos();
            int before = writer.count();
            screen.await(
                    "100 more writes acknowledged", PATIENCE, () -> writer.count() >= before + 100);
            screen.say("longest write gap: " + writer.longestGapSince(from).toMillis() + " ms");

            postmasterKilled(writer);
            if (size > 1) {
                hostLost(writer);
                switchedOver(writer);
            }
            summary(writer);
        }
    }

    private void postmasterKilled(AcknowledgedWrites writer)
            throws IOException, InterruptedException {
        Member primary = primary();
        Result result =
                event(
                        "the primary's postmaster is killed (kill -9)",
                        "killed postmaster",
                        writer,
                        primary::killPostmaster);
        boolean same = primary().name().equals(primary.name());
        screen.say(
                same
                        ? primary.name() + " recovered and is primary again"
                        : primary().name() + " took over");
        limit(result, GAP_MAX);
        whole();
        show();
    }

    private void hostLost(AcknowledgedWrites writer) throws IOException, InterruptedException {
        Member primary = primary();
        Result result =
                event(
                        "the primary's host dies (agent and PostgreSQL killed at once)",
                        "lost host",
                        writer,
                        primary::killHost);
        screen.say(primary().name() + " took over");
        if (primary().name().equals(primary.name())) {
            throw new StepFailed("the dead member is still listed as the primary");
        }
        limit(result, HOST_GAP_MAX);
        show();

        screen.title(primary.name() + " comes back");
        long from = time.nanos();
        primary.start();
        whole();
        screen.say(
                "longest write gap meanwhile: " + writer.longestGapSince(from).toMillis() + " ms");
        show();
    }

    private void switchedOver(AcknowledgedWrites writer) throws IOException, InterruptedException {
        Member primary = primary();
        Member next =
                (synchronous ? cluster.synchronousStandbys() : cluster.asynchronousStandbys())
                        .stream()
                                .findFirst()
                                .orElseThrow(() -> new StepFailed("no standby can take over"));
        Result result =
                event(
                        "planned switchover from " + primary.name() + " to " + next.name(),
                        "switchover",
                        writer,
                        () ->
                                screen.say(
                                        cluster.ctl(
                                                        "--strict-exit",
                                                        "switchover",
                                                        "--leader",
                                                        primary.name(),
                                                        "--candidate",
                                                        next.name(),
                                                        "--force")
                                                .lines()
                                                .filter(line -> line.contains(" over "))
                                                .findFirst()
                                                .orElse("done")));
        screen.await(
                next.name() + " is the primary",
                PATIENCE,
                () -> cluster.primary().filter(m -> m == next).isPresent());
        limit(result, GAP_MAX);
        if (result.lost() > 0) {
            failures.add("a planned switchover lost " + result.lost() + " acknowledged writes");
        }
        whole();
        show();
    }

    /// Triggers an event, waits until writes resume, and records the write gap and the lost writes.
    private Result event(String title, String step, AcknowledgedWrites writer, Event event)
            throws IOException, InterruptedException {
        screen.title(title);
        int lostEarlier = writer.lost().size();
        int before = writer.connections();
        long from = time.nanos();
        event.happen();
        screen.await(
                "writes are acknowledged again", PATIENCE, () -> writer.connections() > before);
        int count = writer.count();
        screen.await(
                "writes continue",
                PATIENCE,
                () -> writer.count() > count + 20 && cluster.primary().isPresent());
        Result result =
                new Result(
                        step,
                        writer.longestGapSince(from),
                        Math.max(0, writer.lost().size() - lostEarlier));
        results.add(result);
        screen.say(
                "write gap: "
                        + result.gap().toMillis()
                        + " ms; acknowledged writes lost: "
                        + result.lost());
        if (synchronous && result.lost() > 0) {
            failures.add(
                    step
                            + ": "
                            + result.lost()
                            + " acknowledged writes were lost in synchronous mode");
        }
        return result;
    }

    private void limit(Result result, Duration gapMax) {
        if (result.gap().compareTo(gapMax) > 0) {
            slowSteps.add(
                    result.step()
                            + ": the write gap of "
                            + result.gap().toMillis()
                            + " ms is above "
                            + gapMax.toMillis()
                            + " ms");
        }
    }

    /// Waits until all standbys stream and, in synchronous mode, one is synchronous.
    private void whole() {
        if (size > 1) {
            screen.await(
                    size - 1 + (size == 2 ? " standby streams" : " standbys stream"),
                    PATIENCE,
                    () -> cluster.streaming() == size - 1);
            if (synchronous) {
                screen.await(
                        "a standby is synchronous",
                        PATIENCE,
                        () -> !cluster.synchronousStandbys().isEmpty());
            }
        }
    }

    private Member primary() {
        return cluster.primary()
                .orElseThrow(() -> new StepFailed("no member reports that it is the primary"));
    }

    private void show() throws IOException, InterruptedException {
        System.out.println();
        cluster.ctl("list").lines().forEach(line -> System.out.println("   " + line));
    }

    private void summary(AcknowledgedWrites writer) {
        screen.title("summary");
        System.out.printf("   %-20s %10s %14s%n", "", "write gap", "lost writes");
        for (Result result : results) {
            System.out.printf(
                    "   %-20s %7d ms %14d%n",
                    result.step(), result.gap().toMillis(), result.lost());
        }
        screen.say(
                writer.count()
                        + " writes were acknowledged, of which "
                        + writer.lost().size()
                        + " are missing now");
    }

    private void showConnection() throws IOException {
        String hosts = String.join(",", cluster.members().stream().map(_ -> "127.0.0.1").toList());
        String ports =
                String.join(
                        ",",
                        cluster.members().stream()
                                .map(m -> Integer.toString(m.postgresPort()))
                                .toList());
        Path passwords =
                PrivateFiles.write(
                        folder.resolve("password"),
                        passwordLine(Account.APPLICATION) + passwordLine(Account.SUPERUSER));
        screen.title("the cluster keeps running");
        screen.say(
                "PGPASSFILE="
                        + passwords
                        + " psql 'host="
                        + hosts
                        + " port="
                        + ports
                        + " user=app dbname=postgres target_session_attrs=read-write'");
        Member first = cluster.members().getFirst();
        screen.say(
                "as superuser, on "
                        + first.name()
                        + ": PGPASSFILE="
                        + passwords
                        + " psql -h "
                        + first.folder()
                        + " -p "
                        + first.postgresPort()
                        + " -U postgres");
        screen.say("web console: " + first.rest().uri("/console/"));
        screen.say(
                "its login: user %s, password %s"
                        .formatted(Account.OPERATOR.user(), Account.OPERATOR.password()));
        screen.say("%s -c %s list".formatted(tamadactl, first.configuration()));
        screen.say("configuration and logs: " + folder);
        screen.say("to stop it: ./demo --stop " + folder);
    }

    private static String passwordLine(Account account) {
        return "*:*:*:" + account.user() + ":" + account.password() + "\n";
    }
}
