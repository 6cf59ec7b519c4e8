package io.tamada.ha.journal;

import io.tamada.ha.JournalEntry;
import java.util.List;

/// An additional destination for the in-memory journal, such as a file.
@FunctionalInterface
public interface JournalSink {

    /// Receives a new entry. Repetitions of the last entry are not reported. Runs on the engine
    /// thread, so it must return immediately and may drop entries. Exceptions are logged and
    /// ignored.
    void note(RecordedDecision decision);

    /// Like [#note], for a drop, kill or deletion. It has no input that the policy could replay,
    /// and arrives on any thread.
    default void noteAction(JournalEntry entry) {}

    /// Returns the entries of previous agent runs, oldest first. Called once, before the first new
    /// entry.
    ///
    /// @param most the maximum number of entries; the newest are returned
    default List<JournalEntry> earlier(int most) {
        return List.of();
    }

    /// Discards all entries.
    JournalSink NONE = decision -> {};
}
