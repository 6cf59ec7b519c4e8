package io.tamada.tools.chaos.operations;

import io.tamada.ha.policy.Rule;
import io.tamada.harness.JsonTree;
import io.tamada.harness.Timings;
import io.tamada.tools.chaos.Arena;
import io.tamada.tools.chaos.Operation;
import io.tamada.tools.chaos.Round;
import io.tamada.tools.chaos.Wait;
import io.tamada.tools.chaos.cluster.Logs;
import io.tamada.tools.chaos.cluster.Machine;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/// Asks the verdict whether a failover would succeed, and then kills the leader's host to see.
@NullMarked
public final class FailoverDrill implements Operation {

    /// For the faults to show: two leases.
    private static final Duration SETTLED = Duration.ofSeconds(2L * Timings.FAST.ttl());

    private static final Duration FAILOVER_MAX = Duration.ofSeconds(30);

    /// The manual says that an election can still succeed against these codes.
    private static final Pattern CAUTIOUS =
            Pattern.compile("code=(no_wal|unreachable|lag|dcs_voter_lost)\\b");

    @Override
    public String name() {
        return "failover drill";
    }

    @Override
    public List<Rule> steps() {
        return List.of();
    }

    @Override
    public boolean needsSteadyFaults() {
        return true;
    }

    @Override
    public void run(Round round) throws IOException, InterruptedException {
        Thread.sleep(SETTLED);
        test(round);
    }

    public static void test(Round round) throws IOException, InterruptedException {
        Arena arena = round.arena();
        JsonTree verdict = round.operator().verdict().orElse(new JsonTree(null));
        if (!(verdict.at("leader").value() instanceof String leader)) {
            round.say("there is no leader to fail over from");
            return;
        }
        JsonTree outlook = verdict.at("failover");
        boolean promised = outlook.at("possible").text().equals("true");
        round.say("killing " + leader + ", with the outlook " + outlook.text());
        try (Machine.Hold _ = arena.machine(leader).kill()) {
            long since = System.nanoTime();
            boolean succeeded =
                    Wait.until(
                            promised ? FAILOVER_MAX : SETTLED,
                            () ->
                                    arena.logs().since(since, Logs.WRITABLE).stream()
                                            .anyMatch(line -> line.machine().isUp()));
            boolean excused =
                    promised
                            ? !round.allowances().isFailoverPredictable()
                            : CAUTIOUS.matcher(verdict.text()).find();
            if (succeeded != promised && !excused) {
                round.violated(
                        "the failover %s, against the verdict %s"
                                .formatted(succeeded ? "succeeded" : "failed", outlook.text()));
            }
        }
    }
}
