package io.tamada.tools.chaos.operations;

import io.tamada.ha.policy.Rule;
import io.tamada.tools.chaos.Operation;
import io.tamada.tools.chaos.Round;
import io.tamada.tools.chaos.cluster.Logs;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/// A major upgrade. The operator finishes it when the alarm of the held standby says so.
@NullMarked
public final class Upgrade implements Operation {

    @Override
    public String name() {
        return "upgrade";
    }

    @Override
    public List<Rule> steps() {
        return List.of(
                Rule.UPGRADE_PREPARE,
                Rule.UPGRADE_STOPS_OLD,
                Rule.UPGRADE_PARK,
                Rule.UPGRADE_CONVERT,
                Rule.UPGRADE_SWAP,
                Rule.UPGRADE_ANNOUNCE,
                Rule.UPGRADE_SWITCHES_KEY,
                Rule.UPGRADE_STARTS_PRIMARY,
                Rule.UPGRADE_LINK,
                Rule.UPGRADE_ANALYZE);
    }

    @Override
    public void run(Round round) throws IOException, InterruptedException {
        if (start(round)) {
            round.expect("the new version has started", () -> newVersionStarted(round).isPresent());
        }
    }

    static boolean start(Round round) throws IOException, InterruptedException {
        return round.operator()
                .run("upgrade", "--bin-dir", round.arena().lab().path("new-postgresql"), "--force");
    }

    /// When a server of the new version first started in this round.
    static Optional<Long> newVersionStarted(Round round) {
        return round
                .arena()
                .logs()
                .since(round.begunNanos(), Logs.STARTING + round.arena().lab().newVersion())
                .stream()
                .findFirst()
                .map(Logs.Line::afterNanos);
    }
}
