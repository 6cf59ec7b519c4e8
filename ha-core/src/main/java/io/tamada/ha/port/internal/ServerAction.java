package io.tamada.ha.port.internal;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A destructive action on the local server, such as dropping a slot, killing a process or deleting
/// data, as recorded in the journal.
///
/// @param id identifies the kind of action, as a rule ID identifies a kind of decision
/// @param text what was done, and to what
/// @param because the reason for the action
/// @param failure the error; null if the action succeeded
public record ServerAction(String id, String text, String because, @Nullable String failure) {

    /// The facts of its journal entry, which distinguish it from a decision.
    public static final Map<String, String> FACTS = Map.of("kind", "action");
}
