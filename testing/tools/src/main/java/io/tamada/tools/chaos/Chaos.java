package io.tamada.tools.chaos;

import io.tamada.ctl.chaos.ChaosWriter;
import io.tamada.ha.model.internal.Errors;
import io.tamada.ha.time.SystemTime;
import io.tamada.tools.Flags;
import io.tamada.tools.Screen;
import io.tamada.tools.chaos.cluster.Lab;
import io.tamada.tools.chaos.faults.Stranger;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import org.jspecify.annotations.NullMarked;

/// Crosses operations with seeded faults on real clusters, and checks the guarantees. A cluster is
/// replaced after a violation, after an upgrade, and with `vary` every few rounds.
///
/// Started by the script `dev/chaos`, which documents the options.
@NullMarked
public final class Chaos {

    private static final int VARIED_ROUNDS = 6;

    private final Screen screen = new Screen(new SystemTime());
    private final Flags flags;
    private final List<Operation> operations;
    private final List<Fault> faults;
    private final Random random;
    private final Coverage coverage;
    private final Chronicle chronicle = new Chronicle();
    private final List<ChaosWriter> writers = new ArrayList<>();
    private int rounds;

    private Chaos(Flags flags) throws IOException {
        this.flags = flags;
        operations =
                Catalog.select(
                        "operation",
                        flags.has("survival") ? Survival.EVENTS : Catalog.OPERATIONS,
                        Operation::name,
                        flags.list("operations"));
        faults =
                Catalog.select(
                        "fault",
                        (flags.has("survival") ? List.of(Survival.LOSS) : Catalog.FAULTS)
                                .stream()
                                        .filter(fault ->
                                                fault.needs().stream()
                                                        .allMatch(means -> means.isIn(flags)))
                                        .toList(),
                        Fault::name,
                        flags.list("only"));
        // The first numbers of neighboring seeds are nearly the same.
        random = new Random(new Random(number("seed")).nextLong());
        coverage = new Coverage(Path.of(flags.value("coverage").orElseThrow()));
    }

    /// Takes each argument as `name` or `name=value`.
    public static void main(String[] arguments) throws IOException, InterruptedException {
        Locale.setDefault(Locale.ROOT);
        Chaos chaos;
        try {
            chaos = new Chaos(new Flags(List.of(arguments)));
        } catch (IllegalArgumentException e) {
            System.err.println("chaos: " + Errors.text(e));
            System.exit(2);
            return;
        }
        System.exit(chaos.run() ? 0 : 1);
    }

    private long number(String name) {
        return Long.parseLong(flags.value(name).orElseThrow());
    }

    private boolean run() throws IOException, InterruptedException {
        try (Lab lab = new Lab(flags)) {
            try {
                if (faults.contains(Stranger.FAULT)) {
                    Stranger.create(lab);
                }
                for (int cluster = 1; goesOn(); cluster++) {
                    play(
                            new Arena(
                                    lab,
                                    Setup.of(flags, random),
                                    lab.path("root").resolve("cluster" + cluster)));
                }
            } catch (IOException | AssertionError e) {
                chronicle.violated(
                        "cannot set up a cluster: "
                                + Errors.text(e)
                                + (e.getCause() == null ? "" : ": " + Errors.text(e.getCause())));
            }
            Report report =
                    new Report(
                            "seed %d, %d s"
                                    .formatted(
                                            number("seed"),
                                            Wait.since(chronicle.startNanos()).toSeconds()),
                            chronicle,
                            writers,
                            coverage.table(operations, faults));
            Files.writeString(lab.path("reports").resolve("report.txt"), report.text());
            Files.writeString(lab.path("reports").resolve("report.html"), report.html());
            System.out.print(report.text());
        }
        return chronicle.violations().isEmpty();
    }

    private boolean goesOn() {
        return rounds == 0
                || (rounds < number("rounds") && chronicle.violations().isEmpty())
                || Wait.since(chronicle.startNanos()).toSeconds() < number("seconds")
                || (chronicle.faults().size() < number("faults")
                        && chronicle.violations().isEmpty());
    }

    private void play(Arena arena) throws IOException, InterruptedException {
        screen.title(arena.folder().getFileName() + ": " + arena.setup());
        Runtime.getRuntime()
                .addShutdownHook(
                        new Thread(() -> Arena.persist("the cluster has stopped", arena::close)));
        List<Fault> possible =
                faults.stream()
                        .filter(fault ->
                                arena.setup().etcd() || !fault.needs().contains(Fault.Means.SERVER))
                        .toList();
        int last = flags.has("vary") ? rounds + VARIED_ROUNDS : Integer.MAX_VALUE;
        try {
            arena.start();
            writers.addAll(arena.clients().all());
            List<Check> checks = Catalog.checks(arena);
            boolean usable;
            do {
                Plan plan = Plan.draw(random, operations, possible, coverage);
                screen.title("round " + ++rounds + ": " + plan.operation().name());
                int before = chronicle.faults().size();
                usable =
                        new Round(rounds, arena, plan, chronicle)
                                        .play(checks, Duration.ofSeconds(number("within")))
                                && !arena.isUpgraded();
                if (chronicle.faults().size() > before) {
                    coverage.add(plan);
                }
            } while (usable && rounds < last && goesOn());
        } finally {
            arena.close();
        }
    }
}
