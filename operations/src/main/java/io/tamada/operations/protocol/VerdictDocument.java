package io.tamada.operations.protocol;

import io.tamada.operations.protocol.JsonBinding.Inline;
import io.tamada.operations.protocol.JsonBinding.OmitEmpty;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The JSON form of a cluster's health. `GET /verdict` adds the evidence to it.
public record VerdictDocument(
        String state,
        @Nullable String activity,
        String message,
        @Nullable String leader,
        List<String> members,
        List<String> healthyMembers,
        List<String> missing,
        Failover failover,
        List<Reason> reasons) {

    public VerdictDocument {
        reasons = List.copyOf(reasons);
    }

    /// @param objections by member
    public record Failover(
            boolean possible,
            @Nullable String candidate,
            List<String> candidates,
            boolean mayLoseCommits,
            List<String> slotsAhead,
            List<String> slotsMissing,
            String message,
            Map<String, List<Objection>> objections) {}

    public record Objection(String code, String message) {}

    /// @param member null for the whole cluster
    /// @param cause the index of the reason that this one follows from; null for none
    public record Reason(
            @Nullable String member, Inline alarm, @OmitEmpty @Nullable Integer cause) {}
}
