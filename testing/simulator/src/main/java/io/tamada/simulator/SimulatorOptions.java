package io.tamada.simulator;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The command-line options of `dev/simulate`.
///
/// @param seed the only or first seed; null to derive it from the clock
/// @param single whether to run only this seed
/// @param hours total simulated cluster-hours; 0 for no limit
/// @param hoursEach simulated hours per seed; 0 lets the seed choose
/// @param wishes the fixed properties of each cluster
/// @param untilFailure whether to stop at the first failure
/// @param jobs the number of parallel simulations
/// @param trace whether to print every event
/// @param mutants whether to run the mutants instead
/// @param check whether to run fixed seeds, by default for [Campaign#CHECK_HOURS]
/// @param variant the policy to run
record SimulatorOptions(
        @Nullable Long seed,
        boolean single,
        double hours,
        double hoursEach,
        Wishes wishes,
        boolean untilFailure,
        int jobs,
        boolean trace,
        boolean mutants,
        boolean check,
        Variant variant,
        boolean help) {

    static final String USAGE =
            """
            usage: dev/simulate [option]...
              --hours H         stop after H simulated cluster-hours (default: run until stopped)
              --seed S          run only this seed; the run is deterministic
              --from S          run consecutive seeds, starting at S
              --trace           with --seed: print every event
              --members N       clusters of N members (default: chosen by the seed)
              --set NAME=VALUE  clusters with this setting, for example failsafe_mode=quorum
              --each H          simulated hours per seed (default: 1, or 0.4 with a short ttl)
              --until-failure   stop at the first invariant violation
              --jobs N          parallel simulations (default: the number of CPUs)
              --check           run seeds from 1 for 2000 cluster-hours unless --hours follows
              --mutants         run the deliberately faulty policies and report which are caught;
                                with --check, only those that random faults must expose
              --mutant NAME     run this faulty policy instead of the production one
            """;

    static SimulatorOptions parse(List<String> arguments) {
        Deque<String> rest = new ArrayDeque<>(arguments);
        Long seed = null;
        boolean single = false;
        double hours = 0;
        double each = 0;
        int members = 0;
        Map<String, Object> settings = new TreeMap<>();
        boolean untilFailure = false;
        int jobs = Runtime.getRuntime().availableProcessors();
        boolean trace = false;
        boolean mutants = false;
        boolean check = false;
        boolean help = false;
        Variant variant = Variant.PRODUCTION;
        while (!rest.isEmpty()) {
            String option = rest.remove();
            switch (option) {
                case "--seed" -> {
                    seed = whole(option, rest);
                    single = true;
                }
                case "--from" -> seed = whole(option, rest);
                case "--hours" -> hours = number(option, rest);
                case "--each" -> each = number(option, rest);
                case "--members" -> members = (int) whole(option, rest);
                case "--set" -> set(value(option, rest), settings);
                case "--jobs" -> jobs = (int) whole(option, rest);
                case "--until-failure" -> untilFailure = true;
                case "--trace" -> trace = true;
                case "--mutants" -> mutants = true;
                case "--check" -> {
                    check = true;
                    hours = Campaign.CHECK_HOURS;
                }
                case "--mutant" -> variant = Mutants.named(value(option, rest));
                case "--help", "-h" -> help = true;
                default -> throw new IllegalArgumentException("unknown option " + option);
            }
        }
        if (members < 0 || members > 9 || jobs < 1 || each < 0 || hours < 0) {
            throw new IllegalArgumentException(
                    "--members must be 0 to 9, --jobs at least 1, and hours positive");
        }
        if (trace && seed == null) {
            throw new IllegalArgumentException("--trace needs --seed");
        }
        if (check && seed != null) {
            throw new IllegalArgumentException("--check cannot be combined with a seed");
        }
        return new SimulatorOptions(
                seed,
                single,
                hours,
                each,
                new Wishes(members, settings),
                untilFailure,
                jobs,
                trace,
                mutants,
                check,
                variant,
                help);
    }

    private static void set(String text, Map<String, Object> settings) {
        String[] parts = text.split("=", 2);
        if (parts.length < 2 || parts[0].isBlank()) {
            throw new IllegalArgumentException("--set needs NAME=VALUE, not '" + text + "'");
        }
        settings.put(parts[0], parts[1].matches("\\d{1,9}") ? Integer.valueOf(parts[1]) : parts[1]);
    }

    private static String value(String option, Deque<String> rest) {
        if (rest.isEmpty()) {
            throw new IllegalArgumentException(option + " needs a value");
        }
        return rest.remove();
    }

    private static long whole(String option, Deque<String> rest) {
        String text = value(option, rest);
        try {
            return Long.parseLong(text);
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException(option + ": '" + text + "' is not an integer", e);
        }
    }

    private static double number(String option, Deque<String> rest) {
        String text = value(option, rest);
        try {
            return Double.parseDouble(text);
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException(option + ": '" + text + "' is not a number", e);
        }
    }
}
