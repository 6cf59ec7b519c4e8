package io.tamada.client.internal;

import io.tamada.client.Changed;
import io.tamada.client.ClientException.InvalidRequest;
import io.tamada.client.OperationResult;
import io.tamada.client.Reason;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.time.Deadline;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Turns a cluster's maintenance mode on or off, for `pause` and `resume`.
public record PauseSwitch(ClusterAccess access, boolean on) {

    private static final Duration POLL = Duration.ofSeconds(1);
    private static final String LEADER_UNREACHABLE =
            "the leader's agent does not respond, so another member may be promoted";

    /// Sends the change to a member, and tries the others if it is unreachable.
    ///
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
        String noMemberMessage = "Can not find accessible cluster member";
        OperationResult lost = Results.refused(Reason.UNREACHABLE, noMemberMessage);
        OperationResult refused = null;
        for (MemberStatus member : recipients(before)) {
            RestReply reply = access.patchConfig(member, patch);
            switch (reply) {
                case RestReply.Answered(int status, String body, _) when status == 200 -> {
                    return Results.done("Success: cluster management is " + verb() + "d");
                }
                case RestReply.Answered(int status, String body, _) -> {
                    String failed =
                            "Failed: %s cluster management status code=%d, (%s)"
                                    .formatted(verb(), status, body);
                    OperationResult result =
                            Results.after(lost.changed(), Refusal.of(reply, failed));
                    refused = refused == null ? result : Results.worse(refused, result);
                    // Patroni and earlier releases cannot restore a lost configuration.
                    if (before.view().config() != null || status != 503) {
                        return refused;
                    }
                    continue;
                }
                case RestReply.Unreachable _, RestReply.NoResponse _ -> {
                    access.progress()
                            .warning(
                                    "Member %s is not accessible: %s"
                                            .formatted(member.name(), reply.details()));
                    lost = Results.worse(lost, Refusal.of(reply, noMemberMessage));
                }
            }
            if (access.dcs().limit().hasPassed()) {
                break;
            }
            if (!on && before.view().leader().isHeldBy(member.name())) {
                try {
                    warnOfSplitBrain(LEADER_UNREACHABLE, confirmation);
                } catch (InvalidRequest cancelled) {
                    if (lost.changed() == Changed.NO) {
                        throw cancelled;
                    }
                    // The leader may have received the request, so the cluster may not stay paused.
                    break;
                }
            }
        }
        if (lost.changed() == Changed.NO) {
            if (refused != null) {
                return refused;
            }
            throw new InvalidRequest(Reason.UNREACHABLE, noMemberMessage);
        }
        access.progress().unanswered(lost);
        return lost;
    }

    /// Returns the members to send the request to, leader first. If the DCS has lost the
    /// configuration, only a paused member can end the pause.
    private List<MemberStatus> recipients(GroupView group) {
        return group.leaderFirst().stream()
                .filter(member -> on || group.view().config() != null || member.paused())
                .toList();
    }

    private void warnOfSplitBrain(String cause, Runnable confirmation) {
        access.progress()
                .warning(
                        cause
                                + "; stop any former primary that is still running without its agent");
        confirmation.run();
    }

    private String verb() {
        return on ? "pause" : "resume";
    }

    /// Waits until every member has published the new pause state or lost its key. An HA cycle can
    /// take longer than `loop_wait`, but one of the two happens within `ttl`. In a DCS whose keys
    /// expire later than that, a member whose key has not changed at all is considered down.
    ///
    /// @param sent the result of the request, which an earlier call may have made
    public OperationResult await(GroupView before, OperationResult sent) {
        if (sent.changed() != Changed.NO) {
            access.progress()
                    .step(
                            "'%s' request sent, waiting until it is recognized by all nodes"
                                    .formatted(verb()));
        }
        // The members that have not published the new state, with their latest keys.
        Map<MemberName, MemberStatus> outstanding = new TreeMap<>();
        before.members().stream()
                .filter(m -> m.apiUrl() != null)
                .forEach(m -> outstanding.put(m.name(), m));
        Duration ttl = before.settings().timings().ttl();
        Deadline due = Deadline.after(access.time(), ttl);
        if (access.await("Waiting for the members", ttl, POLL, () -> haveAllApplied(outstanding))) {
            return sent;
        }
        if (!due.hasPassed()) {
            return Results.unknown(
                    Reason.TIMED_OUT,
                    sent.changed(),
                    "Not all members have recognized the pause state yet");
        }
        List<MemberStatus> behind =
                outstanding.values().stream()
                        .filter(now -> !now.equals(before.view().member(now.name())))
                        .toList();
        return behind.isEmpty()
                ? sent
                : Results.unknown(
                        Reason.TIMED_OUT,
                        sent.changed(),
                        "%s members didn't recognized pause state after %d seconds"
                                .formatted(ClusterAccess.names(behind), ttl.toSeconds()));
    }

    private boolean haveAllApplied(Map<MemberName, MemberStatus> outstanding) {
        ClusterView now = access.dcs().read().view();
        outstanding.keySet().retainAll(now.members().keySet());
        outstanding.replaceAll(now.members()::getOrDefault);
        outstanding.values().removeIf(key -> key.paused() == on);
        return outstanding.isEmpty();
    }
}
