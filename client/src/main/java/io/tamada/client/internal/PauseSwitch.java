package io.tamada.client.internal;

import io.tamada.client.ClientException.InvalidRequest;
import io.tamada.client.OperationResult;
import io.tamada.client.Outcome;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberStatus;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Turns a cluster's maintenance mode on or off, for `pause` and `resume`.
public record PauseSwitch(ClusterAccess access, boolean on) {

    private static final Duration PATCH_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration POLL = Duration.ofSeconds(1);
    private static final String LEADER_UNREACHABLE =
            "the leader's agent does not respond, so another member may be promoted";

    /// @throws InvalidRequest if the cluster is already in that mode
    public void validate(GroupView view) {
        if (view.settings().paused() == on) {
            throw new InvalidRequest(on ? "Cluster is already paused" : "Cluster is not paused");
        }
    }

    /// @param confirmation runs after a warning of split-brain; it throws to cancel
    public OperationResult request(GroupView before, Runnable confirmation) {
        if (!on && before.leaderName() == null) {
            warnOfSplitBrain(
                    "the cluster has no leader, so a member will be promoted now", confirmation);
        }
        if (!on && before.leaderName() != null && before.leader() == null) {
            warnOfSplitBrain(LEADER_UNREACHABLE, confirmation);
        }
        Map<String, @Nullable Object> patch =
                Collections.singletonMap("pause", on ? Boolean.TRUE : null);
        for (MemberStatus member : before.leaderFirst()) {
            switch (access.api().call(member, "PATCH", "config", patch, PATCH_TIMEOUT)) {
                case RestReply.Answered(int status, String body) when status == 200 -> {
                    return done();
                }
                case RestReply.Answered(int status, String body) -> {
                    return new OperationResult(
                            Outcome.REFUSED,
                            "Failed: %s cluster management status code=%d, (%s)"
                                    .formatted(verb(), status, body));
                }
                case RestReply.Unreachable(String problem) ->
                        access.progress()
                                .warning(
                                        "Member %s is not accessible: %s"
                                                .formatted(member.name(), problem));
                case RestReply.NoResponse(String problem) ->
                        access.progress()
                                .warning(
                                        "Member %s is not accessible: %s"
                                                .formatted(member.name(), problem));
            }
            if (!on && before.view().leader().isHeldBy(member.name())) {
                warnOfSplitBrain(LEADER_UNREACHABLE, confirmation);
            }
        }
        throw new InvalidRequest("Can not find accessible cluster member");
    }

    private void warnOfSplitBrain(String cause, Runnable confirmation) {
        access.progress()
                .warning(
                        cause
                                + "; stop any former primary that is still running without its agent");
        confirmation.run();
    }

    private OperationResult done() {
        return new OperationResult(
                Outcome.DONE, "Success: cluster management is " + (on ? "paused" : "resumed"));
    }

    private String verb() {
        return on ? "pause" : "resume";
    }

    /// Polls until every member has published the new state or lost its key. A cycle can take
    /// longer than `loop_wait`, but within `ttl` a member does one or the other. Where keys outlast
    /// that, a member whose key has not changed at all is considered down.
    public OperationResult await(GroupView before) {
        access.progress()
                .step(
                        "'%s' request sent, waiting until it is recognized by all nodes"
                                .formatted(verb()));
        Map<MemberName, MemberStatus> waitedFor = new TreeMap<>();
        before.members().stream()
                .filter(m -> m.apiUrl() != null)
                .forEach(m -> waitedFor.put(m.name(), m));
        List<String> behind = List.of();
        long ttl = before.settings().timings().ttl().toSeconds();
        for (long i = 0; i <= ttl; i++) {
            GroupView now = access.dcs().read();
            waitedFor.keySet().removeIf(name -> now.view().member(name) == null);
            if (waitedFor.values().stream().allMatch(old -> hasNoticed(now, old))) {
                return done();
            }
            behind =
                    waitedFor.values().stream()
                            .filter(old ->
                                    !hasNoticed(now, old)
                                            && !old.equals(now.view().member(old.name())))
                            .map(old -> old.name().value())
                            .toList();
            if (i < ttl && !access.sleeper().sleep(POLL)) {
                break;
            }
        }
        if (behind.isEmpty()) {
            return done();
        }
        return new OperationResult(
                Outcome.UNKNOWN,
                "%s members didn't recognized pause state after %d seconds"
                        .formatted(String.join(", ", behind), ttl));
    }

    private boolean hasNoticed(GroupView now, MemberStatus old) {
        MemberStatus member = now.view().member(old.name());
        return member != null && member.paused() == on;
    }
}
