package io.tamada.ha.model;

import io.tamada.ha.model.internal.Values;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The status that a member publishes in `/members/<name>`.
///
/// State and role are kept as strings, because members of other versions may publish unknown
/// values.
///
/// @param connUrl `postgres://host:port/database`, without credentials
/// @param apiUrl the URL of its REST API; a member without one does not take part in leader races
/// @param state the text of a [PostgresState]
/// @param role the text of a [MemberRole]
/// @param version a dotted Patroni version, for compatibility
/// @param proxyUrl the URL of a proxy in front of the member
/// @param checkpointAfterPromote false until a promoted leader completes its first checkpoint;
///   otherwise null
/// @param position the flush position of a primary, or the greater of a standby's receive and
///   replay positions; null if unknown
/// @param replayed the replay position of a standby
/// @param received the receive position of a standby
/// @param replicationState `streaming` or `in archive recovery`
/// @param timeline null if unknown
/// @param paused whether the member has entered maintenance mode
/// @param extra additional fields, such as the software name
public record MemberStatus(
        MemberName name,
        @Nullable String connUrl,
        @Nullable String apiUrl,
        String state,
        String role,
        @Nullable String version,
        @Nullable String proxyUrl,
        @Nullable Boolean checkpointAfterPromote,
        Tags tags,
        PendingRestart pendingRestart,
        @Nullable Lsn position,
        @Nullable Lsn replayed,
        @Nullable Lsn received,
        @Nullable String replicationState,
        @Nullable Timeline timeline,
        @Nullable ScheduledRestart scheduledRestart,
        boolean paused,
        ConfigDocument extra) {

    /// The field name for [#software].
    public static final String SOFTWARE = "software";

    /// The field name for [#site].
    public static final String SITE = "site";

    /// The field name for [#alarm].
    public static final String ALARM = "alarm";

    /// The field name for [#alarms].
    public static final String ALARMS = "alarms";

    /// The field name for [#lacksWal].
    public static final String MISSING_WAL = "missing_wal";

    /// The field name for [#progress].
    public static final String PROGRESS = "progress";

    /// The field name for [#location].
    public static final String LOCATION = "location";

    /// The field name for [#dataTimeline].
    public static final String DATA_TIMELINE = "data_timeline";

    /// The field name for [#lineage].
    public static final String LINEAGE = "lineage";

    /// The field name for [#leaseRenewal].
    public static final String LEASE_RENEWAL = "lease_renewal";

    /// The field name for [#leaseTtl], in milliseconds.
    public static final String LEASE_TTL = "lease_ttl_ms";

    /// The field name for [#waitsForLease].
    public static final String WAITS_FOR_LEASE = "waits_for_lease";

    /// The field name for [#claimsRestart].
    public static final String CLAIMS_RESTART = "claims_restart";

    /// Returns the progress of a long task, such as a base backup; null if none is published.
    public @Nullable String progress() {
        return extra.at(PROGRESS) instanceof String text && !text.isBlank() ? text : null;
    }

    /// Returns the member's current alarms.
    public List<Alarm> alarms() {
        return Alarm.parse(extra.at(ALARMS));
    }

    /// Returns the alarms as one text; null if there are none.
    public @Nullable String alarm() {
        return extra.at(ALARM) instanceof String text && !text.isBlank() ? text : null;
    }

    /// Returns the member's [DataFacts#location]; empty if none is published.
    public Set<String> location() {
        return extra.at(LOCATION) instanceof String text && !text.isBlank()
                ? Set.copyOf(List.of(text.split(" ", -1)))
                : Set.of();
    }

    /// Returns the timeline of a member whose server is not available yet but could become the
    /// leader; otherwise null.
    public @Nullable Timeline dataTimeline() {
        long value = Values.integer(extra.at(DATA_TIMELINE)).orElse(0);
        return value > 0 && value <= Integer.MAX_VALUE ? Timeline.of((int) value) : null;
    }

    /// Returns the history that the member's data and position belong to.
    public Lineage lineage() {
        return Lineage.parse(extra.at(LINEAGE));
    }

    /// Returns a token that changes with every renewal of the leader lease; null if the member is
    /// not using a lease or publishes no token.
    public @Nullable String leaseRenewal() {
        return extra.at(LEASE_RENEWAL) instanceof String text ? text : null;
    }

    /// Returns the granted duration of that renewal; zero if none is published.
    public Duration leaseTtl() {
        return Duration.ofMillis(
                Math.clamp(Values.integer(extra.at(LEASE_TTL)).orElse(0), 0, Integer.MAX_VALUE));
    }

    /// Whether the member waits for lease expiry if the leader key disappears early.
    public boolean waitsForLease() {
        return Boolean.TRUE.equals(extra.at(WAITS_FOR_LEASE));
    }

    /// Whether the standby is about to restart on its own initiative, or has not streamed since.
    public boolean claimsRestart() {
        return Boolean.TRUE.equals(extra.at(CLAIMS_RESTART));
    }

    /// Whether WAL that the member needs has been removed from its upstream.
    public boolean lacksWal() {
        return Boolean.TRUE.equals(extra.at(MISSING_WAL));
    }

    /// Whether this is a standby that must get no reads, because it does not follow the leader. The
    /// tag alone may be the user's, on a standby whose data is right.
    public boolean isWithheld() {
        return tags.noLoadBalance()
                && software() != null
                && role.equals(MemberRole.REPLICA.text())
                && !"streaming".equals(replicationState)
                && (!tags.noStream()
                        || alarms().stream().anyMatch(a -> a.is(AlarmCode.DATA_DIVERGED)));
    }

    /// Returns the name and version of the member's agent; null for Patroni.
    public @Nullable String software() {
        return extra.at(SOFTWARE) instanceof String text ? text : null;
    }

    /// Returns the member's site; null for none.
    public @Nullable String site() {
        return extra.at(SITE) instanceof String text && !text.isBlank() ? text : null;
    }

    public boolean isRunning() {
        return state.equals(PostgresState.RUNNING.text());
    }

    public Optional<PostgresState> knownState() {
        return PostgresState.of(state);
    }

    public Optional<MemberRole> knownRole() {
        return MemberRole.of(role.toLowerCase(Locale.ROOT));
    }

    public boolean isPrimary() {
        return knownRole().map(MemberRole::isPrimary).orElse(false);
    }

    /// Whether a parameter change requires a restart. Older members do not publish which one.
    public boolean isRestartPending() {
        return pendingRestart.isPending() || Boolean.TRUE.equals(extra.at("pending_restart"));
    }

    public static Builder builder(MemberName name) {
        return new Builder(name);
    }

    public Builder toBuilder() {
        Builder b = new Builder(name);
        b.connUrl = connUrl;
        b.apiUrl = apiUrl;
        b.state = state;
        b.role = role;
        b.version = version;
        b.proxyUrl = proxyUrl;
        b.checkpointAfterPromote = checkpointAfterPromote;
        b.tags = tags;
        b.pendingRestart = pendingRestart;
        b.position = position;
        b.replayed = replayed;
        b.received = received;
        b.replicationState = replicationState;
        b.timeline = timeline;
        b.scheduledRestart = scheduledRestart;
        b.paused = paused;
        b.extra = extra;
        return b;
    }

    /// Builds a status, starting from a running replica without WAL positions.
    public static final class Builder {
        private final MemberName name;
        private @Nullable String connUrl;
        private @Nullable String apiUrl;
        private String state = PostgresState.RUNNING.text();
        private String role = MemberRole.REPLICA.text();
        private @Nullable String version;
        private @Nullable String proxyUrl;
        private @Nullable Boolean checkpointAfterPromote;
        private Tags tags = Tags.NONE;
        private PendingRestart pendingRestart = PendingRestart.NONE;
        private @Nullable Lsn position;
        private @Nullable Lsn replayed;
        private @Nullable Lsn received;
        private @Nullable String replicationState;
        private @Nullable Timeline timeline;
        private @Nullable ScheduledRestart scheduledRestart;
        private boolean paused;
        private ConfigDocument extra = ConfigDocument.EMPTY;

        private Builder(MemberName name) {
            this.name = name;
        }

        public Builder connUrl(@Nullable String url) {
            connUrl = url;
            return this;
        }

        public Builder apiUrl(@Nullable String url) {
            apiUrl = url;
            return this;
        }

        public Builder state(PostgresState value) {
            return state(value.text());
        }

        public Builder state(String text) {
            state = text;
            return this;
        }

        public Builder role(MemberRole value) {
            return role(value.text());
        }

        public Builder role(String text) {
            role = text;
            return this;
        }

        public Builder version(@Nullable String text) {
            version = text;
            return this;
        }

        public Builder proxyUrl(@Nullable String url) {
            proxyUrl = url;
            return this;
        }

        public Builder checkpointAfterPromote(@Nullable Boolean done) {
            checkpointAfterPromote = done;
            return this;
        }

        public Builder tags(Tags value) {
            tags = value;
            return this;
        }

        public Builder pendingRestart(PendingRestart value) {
            pendingRestart = value;
            return this;
        }

        public Builder position(@Nullable Lsn value) {
            position = value;
            return this;
        }

        public Builder replayed(@Nullable Lsn value) {
            replayed = value;
            return this;
        }

        public Builder received(@Nullable Lsn value) {
            received = value;
            return this;
        }

        public Builder replicationState(@Nullable String value) {
            replicationState = value;
            return this;
        }

        public Builder timeline(@Nullable Timeline value) {
            timeline = value;
            return this;
        }

        public Builder scheduledRestart(@Nullable ScheduledRestart value) {
            scheduledRestart = value;
            return this;
        }

        public Builder paused(boolean value) {
            paused = value;
            return this;
        }

        public Builder extra(ConfigDocument value) {
            extra = value;
            return this;
        }

        public MemberStatus build() {
            return new MemberStatus(
                    name,
                    connUrl,
                    apiUrl,
                    state,
                    role,
                    version,
                    proxyUrl,
                    checkpointAfterPromote,
                    tags,
                    pendingRestart,
                    position,
                    replayed,
                    received,
                    replicationState,
                    timeline,
                    scheduledRestart,
                    paused,
                    extra);
        }
    }
}
