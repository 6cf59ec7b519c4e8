package io.tamada.tools.chaos;

import io.tamada.ctl.chaos.ChaosWriter;
import io.tamada.tools.chaos.cluster.Machine;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;

/// The exceptions to the guarantees that the manual states, as far as a round has incurred them.
@NullMarked
public final class Allowances {

    /// Commits of these writers that were sent before the end and acknowledged after the start.
    private record Span(Predicate<String> writers, long fromNanos, long untilNanos) {
        boolean covers(String writer, ChaosWriter.Row row) {
            return writers.test(writer)
                    && row.doneNanos() >= fromNanos
                    && row.sentNanos() <= untilNanos;
        }
    }

    private final List<Span> discarded = new CopyOnWriteArrayList<>();
    private final List<Span> unfenced = new CopyOnWriteArrayList<>();
    private volatile boolean unpredictable;

    /// The operator has given up all commits from then until now.
    public void discardSince(long nanos) {
        discarded.add(new Span(_ -> true, nanos, System.nanoTime()));
    }

    /// In this time, nothing could stop a server from acknowledging its own client's commits.
    public void unfenced(Machine machine, long fromNanos, long untilNanos) {
        unfenced.add(new Span(machine.name()::equals, fromNanos, untilNanos));
    }

    /// A failover may fail for a reason that no member can observe beforehand.
    public void failoverIsUnpredictable() {
        unpredictable = true;
    }

    public boolean isFailoverPredictable() {
        return !unpredictable;
    }

    public boolean isUnfenced(String writer, ChaosWriter.Row row) {
        return unfenced.stream().anyMatch(span -> span.covers(writer, row));
    }

    /// Returns the exception under which this row may be lost in any replication mode.
    public Optional<Loss> excuse(String writer, ChaosWriter.Row row) {
        if (isUnfenced(writer, row)) {
            return Optional.of(Loss.UNFENCED);
        }
        return discarded.stream().anyMatch(span -> span.covers(writer, row))
                ? Optional.of(Loss.DISCARDED)
                : Optional.empty();
    }
}
