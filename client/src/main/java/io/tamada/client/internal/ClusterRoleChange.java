package io.tamada.client.internal;

import io.tamada.client.Changed;
import io.tamada.client.ClientException.InvalidRequest;
import io.tamada.client.OperationResult;
import io.tamada.client.Reason;
import io.tamada.client.StandbySource;
import io.tamada.ha.model.Alarm;
import io.tamada.ha.model.AlarmCode;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberRole;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.StandbyCluster;
import io.tamada.ha.time.Deadline;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Demotes a cluster to a standby cluster, or promotes a standby cluster.
///
/// @param standby the new `standby_cluster` section; null to delete it, which promotes the cluster
public record ClusterRoleChange(ClusterAccess access, @Nullable Map<String, Object> standby) {

    public static final String ALREADY_IN_STATE = "Cluster is already in the required state";

    private static final Duration POLL = Duration.ofSeconds(1);

    /// How long to wait for the new role. That is longer than a restart with crash recovery takes
    /// on most hosts. The role change continues after this timeout.
    private static final Duration WAIT_MAX = Duration.ofMinutes(15);

    /// How long the other site may take to confirm the last WAL, after this cluster has become a
    /// standby cluster.
    private static final Duration HANDOVER_MAX = Duration.ofSeconds(20);

    /// Converts a source to the `standby_cluster` section.
    ///
    /// @throws InvalidRequest if the source names neither a server nor an archive
    public static Map<String, Object> section(StandbySource source, ClusterAccess access) {
        if (source.host() == null && source.port() == null && source.restoreCommand() == null) {
            throw new InvalidRequest(
                    Reason.INVALID_REQUEST,
                    "At least "
                            + access.dcs().inputNames().standbySource()
                            + " should be specified");
        }
        Map<String, Object> section = new LinkedHashMap<>();
        put(section, "host", source.host());
        put(section, "port", source.port());
        put(section, "primary_slot_name", source.primarySlotName());
        put(section, "restore_command", source.restoreCommand());
        put(section, "application_name", source.applicationName());
        return section;
    }

    private static void put(Map<String, Object> map, String key, @Nullable Object value) {
        if (value != null) {
            map.put(key, value);
        }
    }

    /// Checks that the change is possible, and returns the current leader.
    ///
    /// @throws InvalidRequest if there is no leader; if it already has the requested role, but the
    ///   opposite change is in progress or it follows another source; or if it is to be demoted and
    ///   is not running as a primary
    public MemberStatus validate(GroupView view) {
        MemberStatus leader = view.leader();
        if (leader == null) {
            throw new InvalidRequest(
                    Reason.NO_LEADER,
                    "Cluster has no leader, %s is not possible".formatted(noun()));
        }
        if (hasTargetRole(leader)) {
            if (view.settings().isStandbyCluster() != isDemotion()) {
                // The opposite change has been requested, and is in progress.
                throw new InvalidRequest(Reason.BUSY, ALREADY_IN_STATE);
            }
            if (!hasSameSource(view)) {
                throw new InvalidRequest(Reason.INVALID_STATE, ALREADY_IN_STATE);
            }
            return leader;
        }
        if (isDemotion() && !(leader.isPrimary() && leader.isRunning())) {
            // Only a running primary records the handover, without which its last WAL is discarded.
            throw new InvalidRequest(
                    Reason.NOT_READY,
                    leader.name()
                            + " is not running as a primary, so its last WAL cannot be handed over; try again when it runs");
        }
        return leader;
    }

    private boolean hasSameSource(GroupView view) {
        ConfigDocument stored = view.settings().document().section("standby_cluster");
        return standby == null || stored.patched(ConfigDocument.of(standby)).equals(stored);
    }

    /// Changes the dynamic configuration through the REST API of the leader.
    public OperationResult request(MemberStatus leader) {
        RestReply reply =
                access.patchConfig(leader, Collections.singletonMap("standby_cluster", standby));
        String failed = "Failed to %s cluster %s: ".formatted(verb(), access.dcs().name());
        return reply.statusOrZero() == 200
                ? Results.accepted("")
                : Refusal.of(reply, failed + reply.details());
    }

    /// Waits until the leader runs in its new role and the previous leader is running. A demotion
    /// fails if its shutdown checkpoint was not archived, or has not reached the other site.
    ///
    /// @param sent the result of the request. If an earlier call has already made the change, a
    ///   failure of that change is reported again
    public OperationResult await(MemberName previousLeader, OperationResult sent) {
        RoleChangeWatch course = new RoleChangeWatch(previousLeader, sent);
        boolean _ = access.await("Waiting for the " + noun(), WAIT_MAX, POLL, course::hasEnded);
        return course.end != null
                ? course.end
                : Results.unknown(
                        Reason.TIMED_OUT,
                        sent.changed(),
                        "the %s is still in progress; check it with 'tamadactl list'"
                                .formatted(noun()));
    }

    /// Follows the role change in the DCS, and reports its progress.
    private final class RoleChangeWatch {
        private final MemberName previousLeader;
        private final OperationResult sent;
        private final boolean repeated;
        private String shown = "";
        private @Nullable Deadline handoverDeadline;
        private @Nullable OperationResult end;

        RoleChangeWatch(MemberName previousLeader, OperationResult sent) {
            this.previousLeader = previousLeader;
            this.sent = sent;
            repeated = sent.changed() == Changed.NO;
        }

        boolean hasEnded() {
            GroupView view = access.dcs().read();
            MemberStatus leader = view.leader();
            MemberStatus previous = view.view().member(previousLeader);
            show(progress(view, leader, previous));
            if (leader == null
                    || !hasTargetRole(leader)
                    || !leader.isRunning()
                    || previous == null
                    || !previous.isRunning()) {
                handoverDeadline = null;
                return false;
            }
            var config = view.view().config();
            boolean handsOver =
                    isDemotion()
                            && config != null
                            && StandbyCluster.handoverFrom(config.value()) != null;
            end = handsOver ? failureIfHandoverOverdue(leader) : ended(view, previous);
            return end != null;
        }

        private void show(String text) {
            if (!repeated && !text.equals(shown)) {
                shown = text;
                access.progress().step(text);
            }
        }

        /// Returns a failure if the other site has not confirmed the last WAL in time; null until
        /// then.
        private @Nullable OperationResult failureIfHandoverOverdue(MemberStatus leader) {
            if (handoverDeadline == null) {
                handoverDeadline = Deadline.after(access.time(), HANDOVER_MAX);
            }
            if (!handoverDeadline.hasPassed()) {
                return null;
            }
            String text =
                    leader.alarms().stream()
                            .filter(alarm -> alarm.is(AlarmCode.SITE_HANDOVER_INCOMPLETE))
                            .map(Alarm::text)
                            .findFirst()
                            .orElse(
                                    "the other site is not known to have the last WAL of "
                                            + previousLeader);
            return Results.failed(Reason.FAILED, sent.changed(), text);
        }

        private OperationResult ended(GroupView view, MemberStatus previous) {
            String done = "Cluster %s is %sd".formatted(access.dcs().name(), verb());
            show(done);
            return (repeated ? view.members() : List.of(previous))
                    .stream()
                            .flatMap(member -> member.alarms().stream())
                            .filter(alarm -> isDemotion() && alarm.is(AlarmCode.NOT_ARCHIVED))
                            .map(alarm ->
                                    Results.failed(Reason.FAILED, sent.changed(), alarm.text()))
                            .findFirst()
                            .orElse(repeated ? sent : Results.done(done));
        }
    }

    private static String progress(
            GroupView view, @Nullable MemberStatus leader, @Nullable MemberStatus previous) {
        return "cluster unlocked: %s, leader role: %s, leader state: %s, previous leader state: %s"
                .formatted(
                        view.view().isLeaderless(),
                        leader == null ? "" : leader.role(),
                        leader == null ? "" : leader.state(),
                        previous == null ? "" : previous.state());
    }

    public boolean hasTargetRole(MemberStatus leader) {
        return leader.knownRole().orElse(null)
                == (isDemotion() ? MemberRole.STANDBY_LEADER : MemberRole.PRIMARY);
    }

    private boolean isDemotion() {
        return standby != null;
    }

    /// `demote` or `promote`.
    private String verb() {
        return isDemotion() ? "demote" : "promote";
    }

    /// `demotion` or `promotion`.
    private String noun() {
        return isDemotion() ? "demotion" : "promotion";
    }
}
