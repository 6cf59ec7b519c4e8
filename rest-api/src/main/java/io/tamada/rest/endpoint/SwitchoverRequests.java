package io.tamada.rest.endpoint;

import io.tamada.dcs.internal.Timestamps;
import io.tamada.dcs.peer.ErrorCode;
import io.tamada.ha.model.ClusterSettings;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.FailoverRequest;
import io.tamada.ha.model.LeaderKey;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.ReplicationMode;
import io.tamada.ha.model.internal.Sites;
import io.tamada.ha.model.internal.Values;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/// Parses the body of `POST /switchover` and `POST /failover`, and checks it against the cluster
/// state. Has no side effects.
final class SwitchoverRequests {

    private SwitchoverRequests() {}

    enum Action {
        SWITCHOVER("Switched over", "switched over"),
        FAILOVER("Failed over", "failed over");

        private final String done;
        private final String doneInside;

        Action(String done, String doneInside) {
            this.done = done;
            this.doneInside = doneInside;
        }

        String text() {
            return name().toLowerCase(Locale.ROOT);
        }

        /// Returns the capitalized name.
        String title() {
            return name().charAt(0) + text().substring(1);
        }

        String succeeded(MemberName leader) {
            return "Successfully " + doneInside + " to \"" + leader + "\"";
        }

        String wonByOther(MemberName leader, MemberName candidate) {
            return done + " to \"" + leader + "\" instead of \"" + candidate + "\"";
        }
    }

    sealed interface Parsed {
        /// @param action the effective action: a failover that names the leader is a switchover
        /// @param site the site of the next leader; null with a candidate, or for any
        /// @param at the scheduled time; null for an immediate request
        /// @param maxGap see [FailoverRequest.Switchover#maxGap()]
        record Asked(
                Action action,
                @Nullable MemberName leader,
                @Nullable MemberName candidate,
                @Nullable String site,
                @Nullable OffsetDateTime at,
                @Nullable Duration maxGap)
                implements Parsed {

            FailoverRequest toStore() {
                if (leader == null) {
                    if (candidate == null) {
                        throw new IllegalStateException("neither leader nor candidate");
                    }
                    return new FailoverRequest.Failover(candidate);
                }
                return new FailoverRequest.Switchover(
                        leader,
                        site == null ? candidate : Sites.anyIn(site),
                        at == null
                                ? null
                                : new FailoverRequest.Schedule(Timestamps.iso(at), at.toInstant()),
                        maxGap);
            }
        }

        record Refused(int status, ErrorCode code, String text) implements Parsed {}
    }

    /// @param asked the action that the request path names
    /// @param now wall time
    static Parsed parse(
            Action asked, Map<String, @Nullable Object> body, boolean paused, Instant now) {
        for (String key : List.of("leader", "candidate", "member")) {
            Object value = body.get(key);
            if (value != null
                    && (!(value instanceof String name) || name.equals(MemberName.RESERVED))) {
                return bad(key + ": must be the name of a member");
            }
        }
        MemberName leader = name(body.get("leader"));
        MemberName named = name(body.get("candidate"));
        MemberName candidate = named != null ? named : name(body.get("member"));
        if (asked == Action.FAILOVER && candidate == null) {
            return bad("Failover could be performed only to a specific candidate");
        }
        if (asked == Action.SWITCHOVER && leader == null) {
            return bad("Switchover could be performed only from a specific leader");
        }
        Object site = candidate == null ? body.get("site") : null;
        if (site != null && (!(site instanceof String word) || word.isBlank())) {
            return bad("site: must be the name of a site");
        }
        OffsetDateTime at = null;
        Object scheduled = body.get("scheduled_at");
        if (scheduled != null && !scheduled.equals("")) {
            if (asked == Action.FAILOVER) {
                return bad("Failover can't be scheduled");
            }
            if (paused) {
                return new Parsed.Refused(
                        400, ErrorCode.PAUSED, "Can't schedule switchover in the paused state");
            }
            switch (Schedules.parse("switchover", scheduled, now)) {
                case Schedules.Result.At(var timestamp) -> at = timestamp;
                case Schedules.Result.Refused(int status, String text) -> {
                    return new Parsed.Refused(status, ErrorCode.INVALID_REQUEST, text);
                }
            }
        }
        if (paused && candidate == null) {
            return new Parsed.Refused(
                    400,
                    ErrorCode.PAUSED,
                    "Switchover is possible only to a specific candidate in a paused state");
        }
        if (leader != null && leader.equals(candidate)) {
            return new Parsed.Refused(
                    400, ErrorCode.IS_LEADER, "Switchover target and source are the same");
        }
        Duration maxGap = null;
        Object gap = body.get("max_gap");
        if (gap != null) {
            OptionalLong seconds = Values.seconds(gap);
            if (leader == null || seconds.isEmpty() || seconds.getAsLong() < 1) {
                return bad(
                        "max_gap: must be an integer number of seconds, at least 1, and applies only to a switchover");
            }
            maxGap = Duration.ofSeconds(seconds.getAsLong());
        }
        return new Parsed.Asked(
                leader == null ? Action.FAILOVER : Action.SWITCHOVER,
                leader,
                candidate,
                (String) site,
                at,
                maxGap);
    }

    private static Parsed.Refused bad(String text) {
        return new Parsed.Refused(400, ErrorCode.INVALID_REQUEST, text);
    }

    private static @Nullable MemberName name(@Nullable Object value) {
        return value instanceof String text && !text.isBlank() ? MemberName.of(text) : null;
    }

    /// The possible candidates, before any member is queried.
    sealed interface Candidates {
        record Found(List<MemberStatus> members) implements Candidates {
            public Found {
                members = List.copyOf(members);
            }
        }

        record Impossible(ErrorCode code, String text) implements Candidates {}
    }

    static Candidates candidates(Parsed.Asked asked, ClusterView view, ClusterSettings settings) {
        if (asked.leader() != null && !view.leader().isHeldBy(asked.leader())) {
            return new Candidates.Impossible(ErrorCode.CONFLICT, "leader name does not match");
        }
        boolean priority = settings.replication() instanceof ReplicationMode.Priority;
        MemberName candidate = asked.candidate();
        if (candidate != null) {
            if (asked.action() == Action.SWITCHOVER
                    && priority
                    && !view.sync().value().lists(candidate)) {
                return new Candidates.Impossible(
                        ErrorCode.NO_CANDIDATE, "candidate name does not match with sync_standby");
            }
            MemberStatus member = view.member(candidate);
            return member == null
                    ? new Candidates.Impossible(
                            ErrorCode.NO_SUCH_MEMBER, "candidate does not exists")
                    : new Candidates.Found(List.of(member));
        }
        if (priority) {
            List<MemberStatus> listed =
                    view.members().values().stream()
                            .filter(m -> view.sync().value().lists(m.name()))
                            .toList();
            return found(listed, asked, "can not find sync_standby");
        }
        List<MemberStatus> others =
                view.members().values().stream()
                        .filter(m ->
                                !(view.leader() instanceof LeaderKey.HeldBy(var holder, _, _)
                                        && holder.equals(m.name())))
                        .toList();
        return found(others, asked, "cluster does not have members except leader");
    }

    private static Candidates found(
            List<MemberStatus> members, Parsed.Asked asked, String otherwise) {
        String site = asked.site();
        List<MemberStatus> there =
                members.stream().filter(m -> site == null || site.equals(m.site())).toList();
        return there.isEmpty()
                ? new Candidates.Impossible(
                        ErrorCode.NO_CANDIDATE,
                        impossible(
                                asked,
                                site == null ? otherwise : "site " + site + " has no candidate"))
                : new Candidates.Found(there);
    }

    static String impossible(Parsed.Asked asked, String why) {
        return asked.action().text() + " is not possible: " + why;
    }
}
