package io.tamada.client;

import io.tamada.operations.journal.JournalRecord;
import java.time.Instant;
import java.util.List;

/// An entry of a member's decision journal.
public final class RecordedStep {
    private final JournalRecord entry;

    RecordedStep(JournalRecord entry) {
        this.entry = entry;
    }

    /// Returns the time of the decision, by the member's clock.
    public Instant at() {
        return entry.at();
    }

    /// Returns the name of the member that decided.
    public String member() {
        return entry.member();
    }

    /// Returns the rule ID. Unlike the texts, it is the same in all releases.
    public String rule() {
        return entry.rule();
    }

    /// Returns the decision, for people.
    public String decision() {
        return entry.decision();
    }

    /// Returns a summary of the state that the member observed.
    public String seen() {
        return entry.seen();
    }

    /// Returns the alternatives that were considered and rejected.
    public List<String> because() {
        return entry.because();
    }

    /// Returns the result of the decision; empty if it had none.
    public String outcome() {
        return entry.outcome();
    }

    /// Returns the number of consecutive HA cycles with this decision.
    public long times() {
        return entry.times();
    }

    @Override
    public String toString() {
        return "RecordedStep[at=%s, member=%s, rule=%s, decision=%s]"
                .formatted(at(), member(), rule(), decision());
    }
}
