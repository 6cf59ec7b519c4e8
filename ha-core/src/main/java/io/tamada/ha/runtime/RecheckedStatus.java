package io.tamada.ha.runtime;

import io.tamada.ha.HaStatus;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.time.Deadline;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Brings the WAL position of a snapshot up to date without the HA loop.
///
/// PostgreSQL keeps acknowledging commits while the loop waits for the DCS or the agent is frozen.
/// A standby's position is a vote in the leader race, so an old one could elect a member that lacks
/// those commits. Clients use a primary's position to read their own writes.
final class RecheckedStatus {

    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    private static final LocalPostgres NO_POSITION =
            new LocalPostgres.Unresponsive(
                    null, false, Duration.ZERO, "the current WAL position is unknown");

    private RecheckedStatus() {}

    static HaStatus of(HaStatus last, EngineContext context) throws InterruptedException {
        Deadline by = Deadline.after(context.time(), TIMEOUT);
        if (last.postgres() instanceof LocalPostgres.Primary seen) {
            // A primary that does not respond is still reported as a primary, which keeps the other
            // members from taking over.
            LocalPostgres now = context.postgres().recheck(seen, by);
            return now == null ? last : with(last, now, null);
        }
        if (last.postgres() instanceof LocalPostgres.Standby seen && !seen.isReplayingLocalWal()) {
            return context.postgres().recheck(seen, by) instanceof LocalPostgres.Standby now
                    ? with(
                            last,
                            now,
                            now.position().equals(seen.position()) ? last.generation() : null)
                    : with(last, NO_POSITION, null);
        }
        // In no other state is the position used in an election.
        return last;
    }

    private static HaStatus with(HaStatus s, LocalPostgres postgres, @Nullable String generation) {
        return s.toBuilder().postgres(postgres).generation(generation).build();
    }
}
