package io.tamada.tools.chaos.checks;

import io.tamada.harness.RestApi;
import io.tamada.tools.chaos.Arena;
import io.tamada.tools.chaos.Check;
import io.tamada.tools.chaos.Round;
import io.tamada.tools.chaos.Wait;
import io.tamada.tools.chaos.cluster.Machine;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/// The commands, and every member's `/verdict` and metrics, give the same state. The console shows
/// `/verdict`.
@NullMarked
public final class OneVerdict implements Check {

    /// They are asked one after another, and the state may change in between.
    private static final Duration AGREED = Duration.ofSeconds(30);

    private static final List<String> STATES = List.of("healthy", "degraded", "unavailable");
    private static final Pattern LINE =
            Pattern.compile("[Hh]ealth:? +(healthy|degraded|unavailable)[,.]");
    private static final Pattern METRIC = Pattern.compile("(?m)^tamada_cluster_health\\S* (\\d)");

    @Override
    public void after(Round round) {
        Map<String, String> states = new TreeMap<>();
        boolean agreed =
                Wait.until(
                        AGREED,
                        () -> {
                            ask(round.arena(), states);
                            return new HashSet<>(states.values()).size() == 1;
                        });
        if (!agreed) {
            round.violated("the verdicts differ: " + states);
        }
    }

    private static void ask(Arena arena, Map<String, String> states) throws Exception {
        for (String command : List.of("list", "why", "doctor")) {
            Matcher line = LINE.matcher(arena.cluster().control("", command).out());
            states.put(command, line.find() ? line.group(1) : "none");
        }
        for (Machine machine : arena.machines()) {
            RestApi rest = machine.member().rest();
            states.put("/verdict of " + machine, rest.json("/verdict").at("state").text());
            Matcher metric = METRIC.matcher(rest.get("/metrics").body());
            states.put(
                    "/metrics of " + machine,
                    metric.find() ? STATES.get(Integer.parseInt(metric.group(1))) : "none");
        }
    }
}
