package io.tamada.ha.journal;

import io.tamada.ha.JournalEntry;
import io.tamada.ha.policy.Observation;

/// A journal entry with the complete input of its decision, so that the decision can be replayed.
///
/// @param entry the entry; the first one if the decision was repeated
/// @param seen the input of the policy
public record RecordedDecision(JournalEntry entry, Observation seen) {}
