package io.tamada.operations.protocol;

import io.tamada.operations.protocol.JsonBinding.OmitEmpty;
import io.tamada.operations.protocol.JsonBinding.OmitNulls;
import io.tamada.operations.protocol.Rehearsal.Route;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// What a member has observed for the evaluation of the cluster's health, and its JSON form:
/// `tamada.observed` of the status document. What the member has not observed is null or empty, and
/// so is a field with an invalid value.
///
/// @param accessVersion an opaque text that changes with the access rules and the members' roles
/// @param archives whether the running server archives WAL as a primary, or would
/// @param asynchronousCommit the roles and databases for which a default weakens that setting
/// @param checked the names of the periodic checks that completed last time
/// @param configuredAt when the agent last loaded its configuration
/// @param dcsVoter whether the member runs a server of the embedded DCS
/// @param lastArchivedWal the last segment that a primary has archived since its start
/// @param libcVersion the version of the C library, if the data has a locale that depends on it and
///   PostgreSQL has recorded no version
/// @param offersTls whether the running server offers TLS to clients
/// @param readOnly the scopes, such as roles and databases, for which
///   `default_transaction_read_only` is on, or would be on a primary
/// @param recoveryMinApplyDelay the setting of a standby that has one
/// @param rehearsals by the other member's name
/// @param replaySeconds see [#backlog]
/// @param slotsAhead see [io.tamada.ha.port.PostgresFacts#slotsAhead]
/// @param slotsMissing the permanent logical slots of which a standby has no verified, current copy
/// @param stalledStandbys the standbys of a primary that lack WAL and acknowledge nothing
/// @param synchronousCommit the setting of a primary
/// @param transitionalSettings the names of the settings that are meant only for a change
/// @param upgradeCheck the running step of a check for a major upgrade
@OmitNulls
public record MemberObservations(
        @Nullable String accessVersion,
        @Nullable Boolean archives,
        @Nullable List<String> asynchronousCommit,
        @OmitEmpty List<String> checked,
        @Nullable String configuredAt,
        @Nullable Boolean dcsVoter,
        @Nullable String lastArchivedWal,
        @Nullable Long lastingReplaySeconds,
        @Nullable String libcVersion,
        @Nullable Boolean offersTls,
        @Nullable List<String> readOnly,
        @Nullable String recoveryMinApplyDelay,
        @Nullable Map<String, Map<Route, Rehearsed>> rehearsals,
        @Nullable Long replaySeconds,
        @Nullable List<String> slotsAhead,
        @OmitEmpty List<String> slotsMissing,
        @OmitEmpty List<String> stalledStandbys,
        @Nullable String synchronousCommit,
        @Nullable String transitionalSettings,
        @Nullable String upgradeCheck) {

    public static final MemberObservations NONE = builder().build();

    /// The name in [#checked] of the check that finds [#asynchronousCommit].
    public static final String COMMIT_CHECK = "synchronous_commit";

    /// The entry of [#readOnly] which means that all sessions are read-only.
    public static final String WHOLE_SERVER = "the server";

    /// The WAL that a standby has yet to replay.
    ///
    /// @param seconds how long that would take
    /// @param lastingSeconds the least such time in the last 30 s
    public record Backlog(long seconds, long lastingSeconds) {}

    /// The result of a trial request or login to another member.
    ///
    /// @param configuredAt the [#configuredAt] of the other member at that time; null if unknown
    /// @param error null unless it has failed
    /// @param result null for one that this release does not know
    @OmitNulls
    public record Rehearsed(
            @Nullable String configuredAt,
            @Nullable String error,
            Rehearsal.@Nullable Result result) {

        public Rehearsed(Rehearsal outcome, @Nullable String configuredAt) {
            this(configuredAt, outcome.hasFailed() ? outcome.error() : null, outcome.result());
        }

        public Rehearsal outcome() {
            return result == null ? Rehearsal.PENDING : result.because(Objects.toString(error, ""));
        }
    }

    public @Nullable Backlog backlog() {
        return replaySeconds == null
                ? null
                : new Backlog(replaySeconds, Objects.requireNonNullElse(lastingReplaySeconds, 0L));
    }

    /// Whether the server accepts writes by default as a primary, or would; null if unknown.
    public @Nullable Boolean acceptsWrites() {
        return readOnly == null ? null : !readOnly.contains(WHOLE_SERVER);
    }

    public static Builder builder() {
        return new Builder();
    }

    public Builder toBuilder() {
        Builder copy = builder();
        copy.checked = checked;
        copy.synchronousCommit = synchronousCommit;
        copy.asynchronousCommit = asynchronousCommit;
        copy.slotsAhead = slotsAhead;
        copy.slotsMissing = slotsMissing;
        copy.accessVersion = accessVersion;
        copy.archives = archives;
        copy.lastArchivedWal = lastArchivedWal;
        copy.offersTls = offersTls;
        copy.readOnly = readOnly;
        copy.libcVersion = libcVersion;
        copy.stalledStandbys = stalledStandbys;
        copy.applyDelay = recoveryMinApplyDelay;
        copy.backlog = backlog();
        copy.configuredAt = configuredAt;
        copy.rehearsals = rehearsals;
        copy.transitionalSettings = transitionalSettings;
        copy.upgradeCheck = upgradeCheck;
        copy.dcsVoter = dcsVoter;
        return copy;
    }

    /// Collects the observations from several sources. A field is null or empty until it is set.
    public static final class Builder {
        public List<String> checked = List.of();
        public @Nullable String synchronousCommit;
        public @Nullable List<String> asynchronousCommit;
        public @Nullable List<String> slotsAhead;
        public List<String> slotsMissing = List.of();
        public @Nullable String accessVersion;
        public @Nullable Boolean archives;
        public @Nullable String lastArchivedWal;
        public @Nullable Boolean offersTls;
        public @Nullable List<String> readOnly;
        public @Nullable String libcVersion;
        public List<String> stalledStandbys = List.of();
        public @Nullable String applyDelay;
        public @Nullable Backlog backlog;
        public @Nullable String configuredAt;
        public @Nullable Map<String, Map<Route, Rehearsed>> rehearsals;
        public @Nullable String transitionalSettings;
        public @Nullable String upgradeCheck;
        public @Nullable Boolean dcsVoter;

        private Builder() {}

        public MemberObservations build() {
            return new MemberObservations(
                    accessVersion,
                    archives,
                    asynchronousCommit,
                    checked,
                    configuredAt,
                    dcsVoter,
                    lastArchivedWal,
                    backlog == null ? null : backlog.lastingSeconds(),
                    libcVersion,
                    offersTls,
                    readOnly,
                    applyDelay,
                    rehearsals,
                    backlog == null ? null : backlog.seconds(),
                    slotsAhead,
                    slotsMissing,
                    stalledStandbys,
                    synchronousCommit,
                    transitionalSettings,
                    upgradeCheck);
        }
    }
}
