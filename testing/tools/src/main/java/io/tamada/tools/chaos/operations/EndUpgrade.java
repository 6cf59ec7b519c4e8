package io.tamada.tools.chaos.operations;

import io.tamada.ha.policy.Rule;
import io.tamada.tools.StepFailed;
import io.tamada.tools.chaos.Operation;
import io.tamada.tools.chaos.Round;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/// Rolls back or finishes an upgrade that has run without faults.
@NullMarked
public record EndUpgrade(String name, List<Rule> steps) implements Operation {

    public static final EndUpgrade ROLLBACK =
            new EndUpgrade(
                    "rollback",
                    List.of(
                            Rule.UPGRADE_STOPS,
                            Rule.UPGRADE_ACQUIRES,
                            Rule.UPGRADE_ANNOUNCE,
                            Rule.UPGRADE_STARTS_SUCCESSOR,
                            Rule.UPGRADE_PROMOTES,
                            Rule.UPGRADE_DISCARD));
    public static final EndUpgrade FINISH =
            new EndUpgrade(
                    "finish",
                    List.of(
                            Rule.UPGRADE_LINK,
                            Rule.UPGRADE_SWAP,
                            Rule.UPGRADE_JOIN,
                            Rule.UPGRADE_CLEAN_UP));

    @Override
    public void prepare(Round round) throws IOException, InterruptedException {
        if (!Upgrade.start(round)) {
            throw new StepFailed("the upgrade failed without a fault");
        }
    }

    @Override
    public void run(Round round) throws IOException, InterruptedException {
        boolean back = equals(ROLLBACK);
        if (round.operator().run("upgrade", "--" + name, "--force")) {
            round.expect(
                    "the " + name + " has its version", () -> round.arena().isUpgraded() != back);
        }
        if (back) {
            discardNewCommits(round);
        }
    }

    /// Allows the loss of what the new version has acknowledged so far.
    public static void discardNewCommits(Round round) {
        Upgrade.newVersionStarted(round).ifPresent(round.allowances()::discardSince);
    }
}
