package io.tamada.tools.chaos;

import io.tamada.ctl.chaos.ChaosEvidence;
import io.tamada.ctl.chaos.ChaosWriter;
import io.tamada.harness.JsonTree;
import io.tamada.tools.chaos.cluster.Lab;
import io.tamada.tools.chaos.cluster.Machine;
import io.tamada.tools.chaos.operations.EndUpgrade;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/// What an operator does about an alarm. The code selects the command, and the alarm's remedy must
/// name it.
@NullMarked
record Runbook(Round round) {

    private static final Pattern ADVICE = Pattern.compile("Run: tamadactl (\\w+) \\S+ (.*)");
    private static final Pattern SAVED_WAL = Pattern.compile("saved in (/.*\\.lost)$");
    private static final Pattern ARCHIVED = Pattern.compile("archived_timeline=\\d+");

    /// Empty if the cluster has to heal by itself.
    Optional<Arena.Work> remedy(JsonTree alarm) {
        String member = alarm.at("member").text();
        String named = alarm.at("remedy").text();
        Operator operator = round.operator();
        return switch (alarm.at("code").text()) {
            case "data_diverged",
                    "data_on_later_timeline",
                    "data_directory_unusable",
                    "rewind_failed",
                    "rewind_interrupted",
                    "wal_missing",
                    "reinit_failed" ->
                    when(
                            named.contains("tamadactl reinit"),
                            () -> operator.run("reinit", member, "--force"));
            case "commits_lost" ->
                    SAVED_WAL
                            .matcher(alarm.at("message").text())
                            .results()
                            .findFirst()
                            .map(found -> () -> empty(Path.of(found.group(1))));
            case "callback_failed" ->
                    when(
                            named.contains("tamadactl reload"),
                            () -> operator.run("reload", member, "--force"));
            case "no_leader" -> when(named.contains("tamadactl failover"), this::failOver);
            case "foreign_timeline" ->
                    when(
                            named.contains("tamadactl switchover"),
                            () -> operator.run("switchover", "--force"));
            case "upgrade_unfinished" ->
                    when(
                            named.contains("--finish"),
                            () -> operator.run("upgrade", "--finish", "--force"));
            case "archiving_failed" -> when(postUpgradeFailed(), this::repeatPostUpgrade);
            case "upgrade_stalled" -> when(named.contains("--status"), this::followUpgradeStatus);
            default ->
                    ARCHIVED.matcher(named)
                            .results()
                            .findFirst()
                            .map(setting ->
                                    () -> {
                                        round.arena()
                                                .repository()
                                                .backUp(round.arena().primary().member());
                                        operator.run(
                                                "edit-config", "-s", setting.group(), "--force");
                                    });
        };
    }

    private static Optional<Arena.Work> when(boolean named, Arena.Work remedy) {
        return named ? Optional.of(remedy) : Optional.empty();
    }

    /// The checks judge whether the loss was allowed.
    private static void empty(Path savedWal) throws IOException {
        for (File file : Objects.requireNonNullElse(savedWal.toFile().listFiles(), new File[0])) {
            Files.delete(file.toPath());
        }
    }

    /// Chooses the server with the most commits of the application. Only a host that is gone
    /// excuses a loss.
    private void failOver() throws IOException, InterruptedException {
        List<Machine> left = round.arena().machines().stream().filter(Machine::isUp).toList();
        if (left.size() < Lab.SIZE) {
            round.allowances().discardSince(round.begunNanos());
        }
        round.operator()
                .run(
                        "failover",
                        "--candidate",
                        Collections.min(left, Comparator.comparingInt(this::missingRows)),
                        "--force");
    }

    private int missingRows(Machine machine) {
        try (Connection connection = machine.member().connect("postgres")) {
            return ChaosEvidence.of(round.arena().clients().applications())
                    .lost(ChaosWriter.stored(connection))
                    .size();
        } catch (SQLException e) {
            return Integer.MAX_VALUE;
        }
    }

    private boolean postUpgradeFailed() {
        return !round.arena().logs().since(round.begunNanos(), "post_upgrade failed").isEmpty();
    }

    private void repeatPostUpgrade() throws IOException, InterruptedException {
        round.arena().repository().run(round.arena().primary().member(), "stanza-upgrade");
    }

    private void followUpgradeStatus() throws IOException, InterruptedException {
        Matcher advice = ADVICE.matcher(round.operator().command("upgrade", "--status").out());
        if (advice.find()) {
            EndUpgrade.discardNewCommits(round);
            round.operator()
                    .run(advice.group(1), (Object[]) (advice.group(2) + " --force").split(" ", -1));
        }
    }
}
