package io.tamada.pg.server;

import io.tamada.ha.model.Finding;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.time.Deadline;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The problems that finished tasks have left behind.
public final class TaskProblems {

    /// A resolved problem that is still reported for some time.
    public record Notice(Finding problem, Deadline until) {}

    /// @param notArchived why a demotion of the cluster could not archive its last WAL
    /// @param rewind why the last rewind must be retried
    /// @param shutdown what blocked the last shutdown
    private record State(
            @Nullable Finding notArchived, @Nullable Finding rewind, @Nullable Notice shutdown) {}

    private final AtomicReference<State> state = new AtomicReference<>(new State(null, null, null));

    public void archivingEnded(@Nullable Finding problem) {
        state.updateAndGet(s -> new State(problem, s.rewind(), s.shutdown()));
    }

    public void rewindEnded(@Nullable Finding problem) {
        state.updateAndGet(s -> new State(s.notArchived(), problem, s.shutdown()));
    }

    public void shutdownEnded(@Nullable Notice notice) {
        state.updateAndGet(s -> new State(s.notArchived(), s.rewind(), notice));
    }

    /// Forgets the failures once the server is a primary or a streaming standby again.
    public void observe(LocalPostgres seen) {
        if (seen instanceof LocalPostgres.Primary
                || (seen instanceof LocalPostgres.Standby standby && standby.isStreaming())) {
            state.updateAndGet(s -> new State(null, null, s.shutdown()));
        }
    }

    public List<Finding> current() {
        State now = state.get();
        Notice notice = now.shutdown();
        return Stream.of(
                        now.notArchived(),
                        now.rewind(),
                        notice == null || notice.until().hasPassed() ? null : notice.problem())
                .filter(Objects::nonNull)
                .toList();
    }
}
