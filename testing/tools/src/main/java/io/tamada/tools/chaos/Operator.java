package io.tamada.tools.chaos;

import io.tamada.ha.model.internal.Errors;
import io.tamada.harness.Cluster;
import io.tamada.harness.JsonTree;
import io.tamada.harness.Shell;
import io.tamada.testkit.internal.Eventually;
import io.tamada.tools.StepFailed;
import io.tamada.tools.chaos.cluster.Lab;
import io.tamada.tools.chaos.cluster.Machine;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/// Runs commands, and brings a cluster back to health by what its alarms name and nothing else.
@NullMarked
public final class Operator {

    private static final Duration HEALED_MAX = Duration.ofMinutes(2);

    /// For how long an alarm must stand before the operator acts, and before the next attempt.
    private static final Duration PATIENCE = Duration.ofSeconds(10);

    /// These tell of the past for some minutes, and need no action.
    private static final Set<String> NOTICES = Set.of("shutdown_blocked");

    /// The exit code of a command that ran into the harness's timeout.
    private static final int KILLED = 137;

    private final Round round;
    private final Map<String, Long> standingSince = new HashMap<>();
    private String lastSeen = "";

    Operator(Round round) {
        this.round = round;
    }

    /// Runs `tamadactl VERB CLUSTER ARGUMENTS`, and returns whether it reported success.
    public boolean run(String verb, Object... arguments) throws IOException, InterruptedException {
        return command(verb, arguments).code() == 0;
    }

    public Shell.Result command(String verb, Object... arguments)
            throws IOException, InterruptedException {
        List<String> words =
                Stream.concat(
                                Stream.of(verb, Cluster.SCOPE),
                                Stream.of(arguments).map(String::valueOf))
                        .toList();
        round.say("tamadactl " + String.join(" ", words));
        Shell.Result result = round.arena().cluster().control("", words.toArray(String[]::new));
        List<String> lines =
                (result.out() + result.err())
                        .lines()
                        .filter(line -> !line.matches("[+|].*|\\s*"))
                        .toList();
        round.say(
                "%s exits with %d: %s"
                        .formatted(
                                verb,
                                result.code(),
                                String.join(
                                        "\n",
                                        lines.subList(
                                                Math.max(
                                                        0,
                                                        lines.size()
                                                                - (result.code() == 0 ? 1 : 6)),
                                                lines.size()))));
        if (result.code() == KILLED) {
            round.violated("tamadactl " + verb + " did not end");
        }
        return result;
    }

    /// Ends a pause as the manual demands: not while a primary may run without its agent.
    public void resume() {
        round.awaitCalm();
        Cluster cluster = round.arena().cluster();
        Eventually.await(
                "all agents see the DCS",
                () -> {
                    for (Machine machine : round.arena().machines()) {
                        machine.start();
                        if (machine.isUp() && machine.member().rest().status("/cluster") != 200) {
                            return false;
                        }
                    }
                    return true;
                });
        Wait.until(PATIENCE, () -> cluster.primary().isPresent());
        Eventually.await(
                "the pause has ended",
                () ->
                        run("resume", "--wait", "--force")
                                || !cluster.ctl("show-config").contains("pause: true"));
    }

    public void restoreService(Duration timeout) throws Exception {
        long since = System.nanoTime();
        workUntil(
                "the applications cannot commit",
                timeout,
                _ -> round.arena().clients().applicationsWroteSince(since));
    }

    /// Returns when all members stream, the verdict has no concern, and the applications commit.
    public void heal() throws Exception {
        Arena arena = round.arena();
        long since = System.nanoTime();
        workUntil(
                "the cluster has not healed",
                HEALED_MAX.multipliedBy(arena.lab().isBusy() ? 2 : 1),
                reasons ->
                        reasons.isEmpty()
                                && arena.cluster().isHealthy()
                                && arena.cluster().streaming() == Lab.SIZE - 1
                                && arena.clients().applicationsWroteSince(since));
    }

    private void workUntil(String failure, Duration timeout, Predicate<List<JsonTree>> done)
            throws Exception {
        for (long begun = System.nanoTime();
                Wait.since(begun).compareTo(timeout) < 0;
                Thread.sleep(500)) {
            for (Machine machine : round.arena().machines()) {
                machine.start();
            }
            Optional<JsonTree> verdict = verdict();
            if (verdict.isPresent()) {
                List<JsonTree> reasons =
                        verdict.get().at("reasons").items().stream()
                                .filter(reason -> !NOTICES.contains(reason.at("code").text()))
                                .toList();
                if (done.test(reasons)) {
                    standingSince.clear();
                    return;
                }
                lastSeen =
                        reasons.stream()
                                .map(reason ->
                                        "\n%s: %s; %s"
                                                .formatted(
                                                        key(reason),
                                                        reason.at("message").text(),
                                                        reason.at("remedy").text()))
                                .collect(Collectors.joining());
                follow(reasons);
            }
        }
        throw new StepFailed(failure + " after " + timeout.toSeconds() + " s" + lastSeen);
    }

    /// The verdict of the first member that gives one.
    public Optional<JsonTree> verdict() {
        for (Machine machine : round.arena().machines()) {
            try {
                if (machine.isUp() && machine.member().rest().status("/liveness") != 0) {
                    return Optional.of(machine.member().rest().json("/verdict"));
                }
            } catch (IOException e) {
                lastSeen = ": " + Errors.text(e);
            }
        }
        return Optional.empty();
    }

    private static String key(JsonTree reason) {
        return reason.at("code").text()
                + " of "
                + Objects.toString(reason.at("member").value(), "the cluster");
    }

    private void follow(List<JsonTree> reasons) throws Exception {
        standingSince.keySet().retainAll(reasons.stream().map(Operator::key).toList());
        for (JsonTree reason : reasons) {
            long since = standingSince.computeIfAbsent(key(reason), _ -> System.nanoTime());
            Optional<Arena.Work> remedy = new Runbook(round).remedy(reason);
            if (remedy.isPresent() && Wait.since(since).compareTo(PATIENCE) > 0) {
                round.say(
                        "acting on the alarm " + key(reason) + ": " + reason.at("message").text());
                round.chronicle().remedy(reason.at("code").text());
                if (round.arena().lab().isBusy() && isNeedlessCopy(reason)) {
                    round.violated("a member needs a full copy: " + key(reason));
                }
                try {
                    remedy.get().run();
                } catch (IOException e) {
                    round.say(Errors.text(e));
                }
                standingSince.remove(key(reason));
                return;
            }
        }
    }

    /// Only a fault that interrupts a rewind, or a promotion by hand, excuses one.
    private boolean isNeedlessCopy(JsonTree reason) {
        return switch (reason.at("code").text()) {
            case "wal_missing" -> true;
            case "data_diverged" ->
                    round.arena()
                            .logs()
                            .has(
                                    round.arena().machine(reason.at("member").text()),
                                    round.begunNanos(),
                                    "[rule=rewind]");
            default -> false;
        };
    }
}
