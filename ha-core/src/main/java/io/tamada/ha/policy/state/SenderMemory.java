package io.tamada.ha.policy.state;

import io.tamada.ha.model.MemberName;
import java.util.Map;

/// Evidence that a WAL sender with a member's name serves another client.
///
/// @param deniedSince since when each member has reported that it is not streaming although a
///   sender has its name
/// @param duplicateAt when two senders last had each member's name
public record SenderMemory(Map<MemberName, Long> deniedSince, Map<MemberName, Long> duplicateAt) {

    public static final SenderMemory NONE = new SenderMemory(Map.of(), Map.of());

    public SenderMemory {
        deniedSince = Map.copyOf(deniedSince);
        duplicateAt = Map.copyOf(duplicateAt);
    }
}
