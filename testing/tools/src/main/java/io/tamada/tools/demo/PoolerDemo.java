package io.tamada.tools.demo;

import io.tamada.ha.time.SystemTime;
import io.tamada.harness.Account;
import io.tamada.harness.Cluster;
import io.tamada.harness.Member;
import io.tamada.harness.PgBouncer;
import io.tamada.tools.Screen;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// `./demo --pooler`: pgbench through a PgBouncer beside each member, across switchovers, a rolling
/// restart and a stop of the primary's agent.
final class PoolerDemo {

    private static final Duration TIMEOUT = Duration.ofSeconds(90);

    private final Screen screen = new Screen(new SystemTime());
    private final List<PgBouncer> poolers = new ArrayList<>();
    private final Cluster cluster;
    private final Path programs;

    PoolerDemo(Cluster cluster, Path programs) {
        this.cluster = cluster;
        this.programs = programs;
    }

    /// @return whether no client saw an error
    boolean run(Path pgbouncer) throws IOException, InterruptedException {
        screen.title(
                cluster.members().size()
                        + " members, each with a PgBouncer in transaction pooling");
        for (Member member : cluster.members()) {
            PgBouncer pooler = new PgBouncer(pgbouncer, member, "pause_timeout: 10");
            Runtime.getRuntime().addShutdownHook(new Thread(pooler::close));
            poolers.add(pooler);
        }
        cluster.start();
        cluster.awaitHealthy();
        screen.await(
                "every pooler reaches the primary",
                TIMEOUT,
                () -> poolers.stream().allMatch(PoolerDemo::answers));

        List<Process> clients = new ArrayList<>();
        for (int i = 0; i < poolers.size(); i++) {
            clients.add(pgbench(cluster.members().get(i), poolers.get(i)));
        }
        maintain();
        long errors = 0;
        for (int i = 0; i < clients.size(); i++) {
            errors += finish(clients.get(i), cluster.members().get(i));
        }
        List<Long> micros = latencies();
        screen.title("summary");
        screen.say("transactions: " + micros.size());
        screen.say("client errors: " + errors);
        screen.say(
                "longest delay: "
                        + micros.stream().mapToLong(Long::longValue).max().orElse(0) / 1000
                        + " ms");
        return errors == 0 && !micros.isEmpty();
    }

    private static boolean answers(PgBouncer pooler) {
        try (Connection connection = pooler.connect()) {
            return connection.isValid(5);
        } catch (SQLException e) {
            return false;
        }
    }

    private Process pgbench(Member member, PgBouncer pooler) throws IOException {
        Files.writeString(
                member.folder().resolve("load.sql"),
                "BEGIN;\nINSERT INTO written VALUES (-1);\nCOMMIT;\n\\sleep 10 ms\n");
        Process process =
                pooler.client(
                                Account.APPLICATION,
                                "postgres",
                                programs.resolve("pgbench").toString(),
                                "-nl",
                                "-c3",
                                "-T900",
                                "-fload.sql")
                        .redirectOutput(member.folder().resolve("pgbench.out").toFile())
                        .start();
        Runtime.getRuntime().addShutdownHook(new Thread(process::destroyForcibly));
        return process;
    }

    private void maintain() throws IOException, InterruptedException {
        for (int i = 0; i < 2 && poolers.size() > 1; i++) {
            screen.title("switchover from " + cluster.awaitPrimary());
            cluster.ctl("--strict-exit", "switchover", "--force");
            cluster.awaitHealthy();
            screen.say("the primary is " + cluster.awaitPrimary());
        }
        screen.title("rolling restart");
        cluster.ctl("restart", Cluster.SCOPE, "--rolling", "--all", "--force")
                .lines()
                .filter(line -> line.matches("\\d{4}-.*|Rolling.*"))
                .forEach(screen::say);
        cluster.awaitHealthy();
        if (poolers.size() > 1) {
            Member stopped = cluster.awaitPrimary();
            screen.title("stop of the primary's agent on " + stopped);
            stopped.stop();
            screen.say("the primary is " + cluster.awaitPrimary());
            stopped.start();
            cluster.awaitHealthy();
        }
    }

    /// SIGALRM makes pgbench print its report and exit, as if its time limit had expired.
    private static long finish(Process pgbench, Member member)
            throws IOException, InterruptedException {
        new ProcessBuilder("sh", "-c", "kill -ALRM " + pgbench.pid()).start().waitFor();
        boolean ended = pgbench.waitFor(TIMEOUT);
        String output = Files.readString(member.folder().resolve("pgbench.out"));
        long errors = Math.max(PgBouncer.errors(output), ended && pgbench.exitValue() == 0 ? 0 : 1);
        if (errors > 0) {
            System.out.println(output);
        }
        return errors;
    }

    /// In microseconds, from pgbench's logs.
    private List<Long> latencies() throws IOException {
        List<Long> all = new ArrayList<>();
        for (Member member : cluster.members()) {
            try (Stream<Path> files = Files.list(member.folder())) {
                for (Path log :
                        files.filter(file ->
                                        file.getFileName().toString().startsWith("pgbench_log."))
                                .toList()) {
                    Files.readAllLines(log).stream()
                            .map(line -> line.split(" ", -1))
                            .filter(fields -> fields.length > 3 && fields[2].matches("\\d+"))
                            .forEach(fields -> all.add(Long.parseLong(fields[2])));
                }
            }
        }
        return all;
    }
}
