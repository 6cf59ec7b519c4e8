package io.tamada.operations.protocol;

import io.tamada.operations.protocol.Rehearsal.Route;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// What a member has observed for the evaluation of the cluster's health, and its JSON form:
/// `tamada.observed` of the status document. What the member has not observed is null or empty, and
/// so is a field with an invalid value.
///
/// @param checked the names of the periodic checks that completed last time
/// @param synchronousCommit the setting of a primary
/// @param asynchronousCommit the roles and databases for which a default weakens that setting
/// @param slotsAhead see [io.tamada.ha.port.PostgresFacts#slotsAhead]
/// @param slotsMissing the permanent logical slots of which a standby has no verified, current copy
/// @param accessVersion an opaque text that changes with the access rules and the members' roles
/// @param archives whether the running server archives WAL as a primary, or would
/// @param lastArchivedWal the last segment that a primary has archived since its start
/// @param offersTls whether the running server offers TLS to clients
/// @param readOnly the scopes, such as roles and databases, for which
///   `default_transaction_read_only` is on, or would be on a primary
/// @param libcVersion the version of the C library, if the data has a locale that depends on it and
///   PostgreSQL has recorded no version
/// @param stalledStandbys the standbys of a primary that lack WAL and acknowledge nothing
/// @param applyDelay the `recovery_min_apply_delay` of a standby that has one
/// @param configuredAt when the agent last loaded its configuration
/// @param rehearsals by the other member's name
/// @param transitionalSettings the names of the settings that are meant only for a change
/// @param upgradeCheck the running step of a check for a major upgrade
/// @param dcsVoter whether the member runs a server of the embedded DCS
public record MemberObservations(
        List<String> checked,
        @Nullable String synchronousCommit,
        @Nullable List<String> asynchronousCommit,
        @Nullable List<String> slotsAhead,
        List<String> slotsMissing,
        @Nullable String accessVersion,
        @Nullable Boolean archives,
        @Nullable String lastArchivedWal,
        @Nullable Boolean offersTls,
        @Nullable List<String> readOnly,
        @Nullable String libcVersion,
        List<String> stalledStandbys,
        @Nullable String applyDelay,
        @Nullable Backlog backlog,
        @Nullable String configuredAt,
        @Nullable Map<String, Map<Route, Rehearsed>> rehearsals,
        @Nullable String transitionalSettings,
        @Nullable String upgradeCheck,
        @Nullable Boolean dcsVoter) {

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
    public record Rehearsed(Rehearsal outcome, @Nullable String configuredAt) {}

    public static MemberObservations parse(Map<?, ?> in) {
        Builder found = builder();
        found.checked = texts(in.get("checked"));
        found.synchronousCommit = text(in.get("synchronous_commit"));
        found.asynchronousCommit =
                in.get("asynchronous_commit") instanceof List<?> scopes ? texts(scopes) : null;
        found.slotsAhead = in.get("slots_ahead") instanceof List<?> slots ? texts(slots) : null;
        found.slotsMissing = texts(in.get("slots_missing"));
        found.accessVersion = text(in.get("access_version"));
        found.archives = flag(in.get("archives"));
        found.lastArchivedWal = text(in.get("last_archived_wal"));
        found.offersTls = flag(in.get("offers_tls"));
        found.readOnly = in.get("read_only") instanceof List<?> scopes ? texts(scopes) : null;
        found.libcVersion = text(in.get("libc_version"));
        found.stalledStandbys = texts(in.get("stalled_standbys"));
        found.applyDelay = text(in.get("recovery_min_apply_delay"));
        found.backlog =
                in.get("replay_seconds") instanceof Number seconds
                        ? new Backlog(
                                seconds.longValue(),
                                in.get("lasting_replay_seconds") instanceof Number least
                                        ? least.longValue()
                                        : 0)
                        : null;
        found.configuredAt = text(in.get("configured_at"));
        found.rehearsals =
                in.get("rehearsals") instanceof Map<?, ?> all ? parseRehearsals(all) : null;
        found.transitionalSettings = text(in.get("transitional_settings"));
        found.upgradeCheck = text(in.get("upgrade_check"));
        found.dcsVoter = flag(in.get("dcs_voter"));
        return found.build();
    }

    /// Whether the server accepts writes by default as a primary, or would; null if unknown.
    public @Nullable Boolean acceptsWrites() {
        return readOnly == null ? null : !readOnly.contains(WHOLE_SERVER);
    }

    /// Returns the JSON form, without the fields that have no value.
    public Map<String, @Nullable Object> document() {
        Map<String, @Nullable Object> out = new TreeMap<>();
        out.put("checked", checked.isEmpty() ? null : checked);
        out.put("synchronous_commit", synchronousCommit);
        out.put("asynchronous_commit", asynchronousCommit);
        out.put("slots_ahead", slotsAhead);
        out.put("slots_missing", slotsMissing.isEmpty() ? null : slotsMissing);
        out.put("access_version", accessVersion);
        out.put("archives", archives);
        out.put("last_archived_wal", lastArchivedWal);
        out.put("offers_tls", offersTls);
        out.put("read_only", readOnly);
        out.put("libc_version", libcVersion);
        out.put("stalled_standbys", stalledStandbys.isEmpty() ? null : stalledStandbys);
        out.put("recovery_min_apply_delay", applyDelay);
        if (backlog != null) {
            out.put("replay_seconds", backlog.seconds());
            out.put("lasting_replay_seconds", backlog.lastingSeconds());
        }
        out.put("configured_at", configuredAt);
        out.put("rehearsals", rehearsals == null ? null : documentOf(rehearsals));
        out.put("transitional_settings", transitionalSettings);
        out.put("upgrade_check", upgradeCheck);
        out.put("dcs_voter", dcsVoter);
        out.values().removeIf(Objects::isNull);
        return out;
    }

    private static Map<String, Map<Route, Rehearsed>> parseRehearsals(Map<?, ?> all) {
        Map<String, Map<Route, Rehearsed>> byMember = new TreeMap<>();
        all.forEach((member, routes) -> {
            if (routes instanceof Map<?, ?> document) {
                byMember.put(String.valueOf(member), parseRoutes(document));
            }
        });
        return byMember;
    }

    private static Map<Route, Rehearsed> parseRoutes(Map<?, ?> document) {
        Map<Route, Rehearsed> routes = new EnumMap<>(Route.class);
        for (Route route : Route.values()) {
            if (document.get(route.code()) instanceof Map<?, ?> fields) {
                routes.put(
                        route,
                        new Rehearsed(Rehearsal.parse(fields), text(fields.get("configured_at"))));
            }
        }
        return routes;
    }

    private static Map<String, Object> documentOf(Map<String, Map<Route, Rehearsed>> all) {
        Map<String, Object> byMember = new TreeMap<>();
        all.forEach((member, routes) -> {
            Map<String, Object> byRoute = new TreeMap<>();
            routes.forEach((route, tried) -> byRoute.put(route.code(), documentOf(tried)));
            byMember.put(member, byRoute);
        });
        return byMember;
    }

    private static Map<String, String> documentOf(Rehearsed tried) {
        Map<String, String> fields = new TreeMap<>(tried.outcome().document());
        if (tried.configuredAt() != null) {
            fields.put("configured_at", tried.configuredAt());
        }
        return fields;
    }

    private static @Nullable String text(@Nullable Object value) {
        return value instanceof String text ? text : null;
    }

    private static @Nullable Boolean flag(@Nullable Object value) {
        return value instanceof Boolean flag ? flag : null;
    }

    private static List<String> texts(@Nullable Object value) {
        return value instanceof List<?> all
                ? all.stream().map(String::valueOf).toList()
                : List.of();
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
        copy.applyDelay = applyDelay;
        copy.backlog = backlog;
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
                    checked,
                    synchronousCommit,
                    asynchronousCommit,
                    slotsAhead,
                    slotsMissing,
                    accessVersion,
                    archives,
                    lastArchivedWal,
                    offersTls,
                    readOnly,
                    libcVersion,
                    stalledStandbys,
                    applyDelay,
                    backlog,
                    configuredAt,
                    rehearsals,
                    transitionalSettings,
                    upgradeCheck,
                    dcsVoter);
        }
    }
}
