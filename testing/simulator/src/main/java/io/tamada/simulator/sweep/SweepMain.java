package io.tamada.simulator.sweep;

import io.tamada.simulator.Mutants;
import io.tamada.simulator.Variant;
import io.tamada.simulator.world.Story;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.regex.Pattern;

/// The `dev/sweep` command.
public final class SweepMain {

    private static final String USAGE =
            """
            usage: dev/sweep [option]...
              --only PATTERN  only the trials whose name matches this regular expression; a name is
                              LAYOUT/MODE/DELAY/EVENT/MEMBER-frozen/step-N/LOST-HOSTS/KIND-OF-LOSS
              --every N       only every Nth step of each event
              --seed S        other timings, and other kinds of loss at each step (default: 1)
              --trace         print every event of the selected trials
              --mutant NAME   run this faulty policy instead of the production one
              --jobs N        parallel simulations (default: the number of CPUs)
            """;

    private Variant variant = Variant.PRODUCTION;
    private Pattern only = Pattern.compile("");
    private int every = 1;
    private int seed = 1;
    private int jobs = Runtime.getRuntime().availableProcessors();
    private Story story = Story.untold();

    private SweepMain(Deque<String> arguments) {
        while (!arguments.isEmpty()) {
            String option = arguments.remove();
            switch (option) {
                case "--only" ->
                        only = Pattern.compile(value(option, arguments).replace("+", "\\+"));
                case "--every" -> every = positive(option, arguments);
                case "--seed" -> seed = positive(option, arguments);
                case "--jobs" -> jobs = positive(option, arguments);
                case "--mutant" -> variant = Mutants.named(value(option, arguments));
                case "--trace" -> story = Story.to(System.out::println);
                default -> throw new IllegalArgumentException("unknown option " + option);
            }
        }
    }

    /// Exits with 1 if a trial has failed or none was selected, and with 2 after a usage error.
    public static void main(String[] arguments) throws InterruptedException, ExecutionException {
        if (List.of(arguments).contains("--help")) {
            System.out.print(USAGE);
            return;
        }
        SweepMain command;
        try {
            command = new SweepMain(new ArrayDeque<>(List.of(arguments)));
        } catch (IllegalArgumentException e) {
            System.err.print("sweep: " + e.getMessage() + "\n" + USAGE);
            System.exit(2);
            return;
        }
        System.exit(command.run() ? 0 : 1);
    }

    private boolean run() throws InterruptedException, ExecutionException {
        Sweep sweep = new Sweep(variant, only, every, seed);
        SweepReport report = new SweepReport(System.out::println);
        List<Callable<Object>> courses =
                sweep.courses().stream()
                        .map(course ->
                                Executors.callable(() -> sweep.run(course, story, report::add)))
                        .toList();
        try (ExecutorService workers = Executors.newFixedThreadPool(story.isTold() ? 1 : jobs)) {
            for (Future<Object> course : workers.invokeAll(courses)) {
                course.get();
            }
        }
        return report.summarize();
    }

    private static String value(String option, Deque<String> rest) {
        if (rest.isEmpty()) {
            throw new IllegalArgumentException(option + " needs a value");
        }
        return rest.remove();
    }

    private static int positive(String option, Deque<String> rest) {
        String text = value(option, rest);
        if (!text.matches("[1-9]\\d{0,8}")) {
            throw new IllegalArgumentException(
                    option + " needs a positive integer, not '" + text + "'");
        }
        return Integer.parseInt(text);
    }
}
