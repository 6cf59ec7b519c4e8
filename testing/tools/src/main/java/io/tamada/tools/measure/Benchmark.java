package io.tamada.tools.measure;

import io.tamada.ha.time.SystemTime;
import io.tamada.harness.Software;
import io.tamada.harness.Timings;
import io.tamada.tools.Flags;
import io.tamada.tools.Screen;
import io.tamada.tools.StepFailed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Runs the same scenarios on Patroni and Tamada clusters, and prints a comparison table.
///
/// Started by the script `dev/benchmark`, which documents the options.
public final class Benchmark {

    private final Screen screen = new Screen(new SystemTime());
    private final List<String> problems = new ArrayList<>();
    private final Path folder;
    private final Programs programs;
    private final List<Contender> contenders;
    private final Map<Contender, Trial> running = new LinkedHashMap<>();

    /// The locations of the software that the benchmark runs.
    ///
    /// @param watchedMachine runs a command under a simulated kernel watchdog
    record Programs(Path distribution, Path postgres, Path etcd, Path watchedMachine) {}

    private interface Part {
        void play(Trial trial) throws IOException, InterruptedException, SQLException;
    }

    private Benchmark(Path folder, Programs programs, List<Contender> contenders) {
        this.folder = folder;
        this.programs = programs;
        this.contenders = contenders;
    }

    /// @param arguments working directory, Tamada distribution, Patroni and PostgreSQL binary
    ///   directories, etcd, `watched-machine`, report file; then `runs=`, `settle=` and `idle=`
    ///   (seconds), `with=` (contenders), `parts=`, and `fact=` for the report's header lines
    public static void main(String[] arguments) throws IOException, InterruptedException {
        Locale.setDefault(Locale.ROOT);
        Path distribution = Path.of(arguments[1]);
        Flags flags = new Flags(List.of(arguments).subList(7, arguments.length));
        Path folder = Path.of(arguments[0]);
        Benchmark benchmark =
                new Benchmark(
                        folder,
                        new Programs(
                                distribution,
                                Path.of(arguments[3]),
                                Path.of(arguments[4]),
                                Path.of(arguments[5])),
                        contenders(distribution, Path.of(arguments[2]), flags));
        Runtime.getRuntime().addShutdownHook(new Thread(benchmark::stopAll));
        int runs = Integer.parseInt(flags.value("runs").orElse("1"));
        for (int run = 1; run <= runs && !Thread.interrupted(); run++) {
            if (flags.has("busy")) {
                benchmark.busy(
                        Integer.parseInt(flags.value("wal").orElse("250")),
                        Pattern.compile(flags.value("rows").orElse("")));
                continue;
            }
            if (Stream.of("idle", "requests", "recovery", "handover", "failover", "dcs")
                    .anyMatch(part -> wants(flags, part))) {
                benchmark.run(run, run == 1, flags);
            }
            if (run == 1 && wants(flags, "load")) {
                benchmark.underLoad();
            }
            if (wants(flags, "pooler")) {
                benchmark.throughPoolers(run);
            }
            if (wants(flags, "outages")) {
                benchmark.outages(run, false);
            }
            if (wants(flags, "quorum")) {
                benchmark.outages(run, true);
            }
            if (wants(flags, "fencing")) {
                benchmark.margins(run);
            }
        }
        String report = benchmark.report(flags);
        Files.writeString(Path.of(arguments[6]), report);
        System.out.println("\n" + report);
        System.exit(benchmark.problems.isEmpty() ? 0 : 1);
    }

    private static List<Contender> contenders(Path distribution, Path patroni, Flags flags) {
        Software tamada = Software.tamada(distribution);
        List<String> names = flags.list("with");
        Map<String, Contender> all = new LinkedHashMap<>();
        all.put(
                "patroni",
                new Contender(
                        "Patroni",
                        Software.patroni(patroni),
                        flags.has("busy") ? BusyTrial.PATRONI : Timings.DEFAULT,
                        false));
        if (flags.has("busy")) {
            all.put("tamada", new Contender("Tamada", tamada, Timings.FAST, true));
        } else {
            all.put("tamada", new Contender("Tamada", tamada, Timings.DEFAULT, false));
            all.put("fast", new Contender("Tamada, `profile: fast`", tamada, Timings.FAST, false));
            all.put(
                    "embedded",
                    new Contender("Tamada, embedded DCS", tamada, Timings.DEFAULT, true));
        }
        return all.entrySet().stream()
                .filter(each -> names.isEmpty() || names.contains(each.getKey()))
                .map(Map.Entry::getValue)
                .toList();
    }

    private static boolean wants(Flags flags, String part) {
        return flags.list("parts").isEmpty() || flags.list("parts").contains(part);
    }

    private void busy(int walMegabytes, Pattern rows) throws InterruptedException {
        for (Contender contender : contenders) {
            try (BusyTrial trial =
                    new BusyTrial(
                            contender,
                            folder.resolve("run-busy"),
                            programs,
                            screen,
                            walMegabytes)) {
                trial.run(rows);
            } catch (StepFailed | IOException | SQLException | AssertionError e) {
                failed(contender, e);
            }
        }
    }

    private void underLoad() throws IOException, InterruptedException {
        for (Contender contender : contenders) {
            if (!contender.isEmbedded()) {
                Path own =
                        Files.createDirectories(
                                folder.resolve("run-load-" + contenders.indexOf(contender)));
                running.put(
                        contender,
                        new Trial(
                                contender,
                                own,
                                programs,
                                screen,
                                "shared_buffers: 1GB",
                                "max_wal_size: 4GB"));
                play(contender, Trial::switchOverUnderLoad);
                stop(contender);
            }
        }
    }

    /// Patroni does not manage PgBouncer.
    private void throughPoolers(int run) throws IOException, InterruptedException {
        for (Contender contender : contenders) {
            if (!contender.isEmbedded() && !contender.software().isPatroni()) {
                Path own =
                        Files.createDirectories(
                                folder.resolve(
                                        "run-pooler" + run + "-" + contenders.indexOf(contender)));
                running.put(contender, new Trial(contender, own, programs, screen));
                play(
                        contender,
                        trial ->
                                trial.handOverThroughPoolers(
                                        folder.resolve("pgbouncer/bin/pgbouncer")));
                stop(contender);
            }
        }
    }

    /// The part `quorum` has its own timings, so it leaves out a contender that differs only in
    /// those.
    private void outages(int run, boolean quorum) throws InterruptedException {
        for (Contender contender : contenders) {
            if (quorum ? contender.timings().equals(Timings.FAST) : contender.isEmbedded()) {
                continue;
            }
            String name =
                    "run-%s%d-%d"
                            .formatted(
                                    quorum ? "quorum" : "outages",
                                    run,
                                    contenders.indexOf(contender));
            try (Outages outages = new Outages(contender, folder.resolve(name), programs, screen)) {
                if (quorum) {
                    outages.withQuorum();
                } else {
                    outages.withOneSynchronousStandby();
                }
            } catch (StepFailed | IOException | SQLException | AssertionError e) {
                failed(contender, e);
            }
        }
    }

    private void margins(int run) throws InterruptedException {
        for (Contender contender : contenders) {
            try {
                if (!contender.isEmbedded()) {
                    Margins.measure(
                            contender,
                            folder.resolve("run" + run + "-" + contenders.indexOf(contender)),
                            programs,
                            screen);
                }
            } catch (StepFailed | IOException e) {
                failed(contender, e);
            }
        }
    }

    private void run(int number, boolean first, Flags flags)
            throws IOException, InterruptedException {
        for (Contender contender : contenders) {
            if (first || !contender.isEmbedded()) {
                Path own =
                        Files.createDirectories(
                                folder.resolve(
                                        "run" + number + "-" + contenders.indexOf(contender)));
                running.put(contender, new Trial(contender, own, programs, screen));
                play(contender, Trial::start);
            }
        }
        if (first && wants(flags, "idle")) {
            idle(
                    Integer.parseInt(flags.value("settle").orElse("60")),
                    Integer.parseInt(flags.value("idle").orElse("60")));
        }
        for (Contender contender : List.copyOf(running.keySet())) {
            if (first && wants(flags, "requests")) {
                play(contender, Trial::ask);
            }
            if (!contender.isEmbedded() && wants(flags, "recovery")) {
                play(contender, Trial::recover);
            }
            if (!contender.isEmbedded() && wants(flags, "handover")) {
                play(contender, Trial::handOver);
            }
            if (!contender.isEmbedded() && wants(flags, "failover")) {
                play(contender, Trial::failOver);
            }
            if (!contender.isEmbedded() && wants(flags, "dcs")) {
                play(contender, Trial::loseStore);
            }
            stop(contender);
        }
        stopAll();
    }

    /// A failure stops only this contender's cluster.
    private void play(Contender contender, Part part) throws InterruptedException {
        Trial trial = running.get(contender);
        if (trial == null) {
            return;
        }
        try {
            part.play(trial);
        } catch (StepFailed | IOException | SQLException | AssertionError e) {
            failed(contender, e);
            stop(contender);
        }
    }

    private void failed(Contender contender, Throwable cause) {
        String problem = contender.title() + ": " + cause.getMessage();
        problems.add(problem);
        screen.say("FAILED: " + problem);
    }

    /// Measures all clusters concurrently: usage is counted per process, and idle clusters use few
    /// resources.
    private void idle(int settleSeconds, int seconds) throws IOException, InterruptedException {
        screen.title(
                "idle clusters: settling for "
                        + settleSeconds
                        + " s, then measuring for "
                        + seconds
                        + " s");
        Thread.sleep(settleSeconds * 1000L);
        Map<Trial, Trial.Usage> before = new LinkedHashMap<>();
        for (Trial trial : running.values()) {
            before.put(trial, trial.usage());
        }
        Thread.sleep(seconds * 1000L);
        Map<Trial, Trial.Usage> after = new LinkedHashMap<>();
        for (Trial trial : running.values()) {
            after.put(trial, trial.usage());
        }
        before.forEach((trial, usage) -> trial.idled(usage, after.get(trial)));
    }

    private void stop(Contender contender) {
        Trial trial;
        synchronized (running) {
            trial = running.remove(contender);
        }
        if (trial != null) {
            trial.close();
        }
    }

    private void stopAll() {
        for (Contender contender : contenders) {
            stop(contender);
        }
    }

    private String report(Flags flags) {
        StringBuilder text = new StringBuilder(flags.facts());
        text.append("* Replication, the same for all columns: ")
                .append(
                        flags.has("busy")
                                ? "strict quorum commit\n"
                                : "asynchronous, unless a row names another mode\n");
        problems.forEach(problem -> text.append("* FAILED: ").append(problem).append('\n'));
        text.append("\n| Measurement |");
        contenders.forEach(contender ->
                text.append(' ')
                        .append(contender.title())
                        .append(", ")
                        .append(timings(contender))
                        .append(" |"));
        boolean compares =
                contenders.size() > 1
                        && contenders.getFirst().software().isPatroni()
                        && (flags.has("busy")
                                || contenders.get(1).timings().equals(Timings.DEFAULT));
        text.append(compares ? " Ratio | Budget |\n|---|" : "\n|---|")
                .append("---|".repeat(contenders.size() + (compares ? 2 : 0)))
                .append('\n');
        for (Measure measure : Measure.values()) {
            if (contenders.stream()
                    .allMatch(contender -> Double.isNaN(contender.median(measure)))) {
                continue;
            }
            text.append("| ").append(measure.text()).append(" |");
            contenders.forEach(
                    contender -> text.append(' ').append(contender.cell(measure)).append(" |"));
            text.append(compares ? ' ' + comparison(measure) + " |\n" : "\n");
        }
        return text.toString();
    }

    private static String timings(Contender contender) {
        Timings timings = contender.timings();
        return timings.ttl() + "/" + timings.loopWait() + "/" + timings.retryTimeout();
    }

    /// Tamada's result divided by Patroni's, and the budget.
    private String comparison(Measure measure) {
        double patroni = contenders.get(0).median(measure);
        double tamada = contenders.get(1).median(measure);
        String ratio =
                Double.isFinite(tamada / patroni) && tamada != 0
                        ? "%.3g".formatted(tamada / patroni)
                        : "";
        return ratio + " | " + measure.budget().judge(patroni, tamada);
    }
}
