package io.tamada.tools.chaos.checks;

import io.tamada.harness.Member;
import io.tamada.testkit.internal.Eventually;
import io.tamada.tools.StepFailed;
import io.tamada.tools.chaos.Arena;
import io.tamada.tools.chaos.Check;
import io.tamada.tools.chaos.Round;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/// A backup from before the round restores all rows. A later one takes its place only if an alarm
/// asked for it, or after an upgrade.
@NullMarked
public final class Restorable implements Check {

    /// A former primary may still be delivering WAL, and an alarm takes time to appear.
    private static final Duration COMPLETE_MAX = Duration.ofMinutes(2);

    @Override
    public void before(Round round) {
        Arena arena = round.arena();
        Arena.persist(
                "a backup is taken", () -> arena.repository().backUp(arena.primary().member()));
    }

    @Override
    public void after(Round round) throws IOException {
        Arena arena = round.arena();
        boolean upgraded = arena.isUpgraded();
        if (upgraded) {
            before(round);
        }
        Path programs = arena.lab().path(upgraded ? "new-postgresql" : "postgresql");
        Set<Long> rows = arena.rows();
        Eventually.await(
                "a restore has all rows",
                COMPLETE_MAX,
                () -> {
                    round.operator().heal();
                    Member primary = arena.primary().member();
                    primary.query("SELECT pg_switch_wal()");
                    Set<Long> restored = arena.repository().restore(primary, programs);
                    long missing = rows.stream().filter(id -> !restored.contains(id)).count();
                    if (missing > 0) {
                        throw new StepFailed(
                                "it lacks "
                                        + missing
                                        + " of "
                                        + rows.size()
                                        + ", and no alarm says so");
                    }
                    return true;
                });
        round.say("a restore has all " + rows.size() + " rows");
    }
}
