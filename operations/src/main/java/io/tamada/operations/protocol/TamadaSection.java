package io.tamada.operations.protocol;

import io.tamada.operations.journal.OwnTerm;
import io.tamada.operations.protocol.JsonBinding.Inline;
import io.tamada.operations.protocol.JsonBinding.OmitEmpty;
import io.tamada.operations.protocol.JsonBinding.OmitNulls;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The section `tamada` of the status document, with the fields that Patroni lacks.
///
/// @param extras the fields that are in the member key too
/// @param unprovenSlots the copies of logical slots that may not work yet after a promotion
/// @param replaying whether a standby still replays the WAL that it had at startup
/// @param unfenced whether the member is the leader, and has neither a lease guard nor a watchdog
/// @param dcsUnreachable whether the member's requests to the DCS fail
/// @param leaderLeaseAgeMs the time since a standby has seen the leader renew its lease
/// @param absentMembers the members that this one has seen leave, while they have slots
@OmitNulls
public record TamadaSection(
        @Nullable String version,
        @Nullable String rule,
        @Nullable String decision,
        Inline extras,
        @OmitEmpty List<String> unprovenSlots,
        @Nullable String leaseGeneration,
        @OmitEmpty boolean replaying,
        @OmitEmpty List<String> upgradeSystemIdentifiers,
        @Nullable String task,
        @Nullable String taskDetail,
        @OmitEmpty List<String> configurationProblems,
        @OmitEmpty boolean unfenced,
        @OmitEmpty boolean makesCandidateSynchronous,
        @OmitEmpty boolean dcsUnreachable,
        @Nullable Long leaderLeaseAgeMs,
        @OmitEmpty OwnTerm term,
        @OmitEmpty List<String> absentMembers,
        @OmitEmpty MemberObservations observed) {

    /// The section of a member that has not reported one.
    public static final TamadaSection NONE =
            new TamadaSection(
                    null,
                    null,
                    null,
                    Inline.NONE,
                    List.of(),
                    null,
                    false,
                    List.of(),
                    null,
                    null,
                    List.of(),
                    false,
                    false,
                    false,
                    null,
                    OwnTerm.NONE,
                    List.of(),
                    MemberObservations.NONE);
}
