package io.tamada.ha.policy;

import io.tamada.ha.model.MemberName;
import java.util.Map;

/// Signs that a WAL sender with a member's name serves somebody else.
///
/// @param deniedSince since when a member has said that it does not stream although a sender has
///   its name
/// @param duplicateAt when two senders last had a member's name
public record SenderMemory(Map<MemberName, Long> deniedSince, Map<MemberName, Long> duplicateAt) {

    public static final SenderMemory NONE = new SenderMemory(Map.of(), Map.of());

    public SenderMemory {
        deniedSince = Map.copyOf(deniedSince);
        duplicateAt = Map.copyOf(duplicateAt);
    }
}
