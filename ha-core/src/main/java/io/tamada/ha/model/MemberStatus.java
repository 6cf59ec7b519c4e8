package io.tamada.ha.model;

import io.tamada.ha.model.internal.MemberExtras;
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
/// @param extra the remaining fields, which are internal; methods such as [#software] offer them
@SuppressWarnings("exports") // The type of `extra` is internal.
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
        MemberExtras extra) {

    /// Returns the progress of a long task, such as a base backup; null if none is published.
    public @Nullable String progress() {
        return extra.progress();
    }

    /// Returns the member's current alarms.
    public List<Alarm> alarms() {
        return extra.alarms();
    }

    /// Returns the alarms as one text; null if there are none.
    public @Nullable String alarm() {
        return extra.alarm();
    }

    /// Returns the member's [DataFacts#location]; empty if none is published.
    public Set<String> location() {
        return extra.location();
    }

    /// Returns the timeline of a member whose server is not available yet but could become the
    /// leader; otherwise null.
    public @Nullable Timeline dataTimeline() {
        return extra.dataTimeline();
    }

    /// Returns the history that the member's data and position belong to.
    public Lineage lineage() {
        return extra.lineage();
    }

    /// Returns a token that changes with every renewal of the leader lease; null if the member is
    /// not using a lease or publishes no token.
    public @Nullable String leaseRenewal() {
        return extra.leaseRenewal();
    }

    /// Returns the granted duration of that renewal; zero if none is published.
    public Duration leaseTtl() {
        return extra.leaseTtl();
    }

    /// Whether the member waits for lease expiry if the leader key disappears early.
    public boolean waitsForLease() {
        return extra.waitsForLease();
    }

    /// Whether the standby is about to restart on its own initiative, or has done so and is not
    /// streaming again yet.
    public boolean claimsRestart() {
        return extra.claimsRestart();
    }

    /// Whether WAL that the member needs has been removed from its upstream.
    public boolean lacksWal() {
        return extra.lacksWal();
    }

    /// Whether Tamada has taken this standby out of read balancing because it does not follow the
    /// leader. The `noloadbalance` tag alone does not show that, because the user may have set it
    /// on a healthy standby.
    public boolean isExcludedFromReads() {
        return tags.noLoadBalance()
                && software() != null
                && role.equals(MemberRole.REPLICA.text())
                && !"streaming".equals(replicationState)
                && (!tags.noStream()
                        || alarms().stream().anyMatch(a -> a.is(AlarmCode.DATA_DIVERGED)));
    }

    /// Whether the leader of a primary cluster has not left recovery yet. Patroni then publishes
    /// `promoted`, whereas Tamada publishes `replica` until PostgreSQL accepts writes.
    public boolean isPromoting() {
        return role.equals(MemberRole.PROMOTED.text())
                || (software() != null && isRunning() && role.equals(MemberRole.REPLICA.text()));
    }

    /// Returns the name and version of the member's agent; null for Patroni.
    public @Nullable String software() {
        return extra.software();
    }

    /// Returns the member's site; null for none.
    public @Nullable String site() {
        return extra.site();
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
        return pendingRestart.isPending()
                || Boolean.TRUE.equals(extra.unknown().at("pending_restart"));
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
        private MemberExtras extra = MemberExtras.NONE;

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

        /// @hidden
        @SuppressWarnings("InvalidBlockTag") // Error Prone does not know this standard tag.
        public Builder extra(MemberExtras value) {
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
