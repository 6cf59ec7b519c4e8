package io.tamada.dcs.health;

import io.tamada.dcs.health.ClusterHealth.Reason;
import io.tamada.ha.model.AlarmCode;
import io.tamada.operations.health.HealthReasons;
import io.tamada.operations.health.RehearsedRoutes;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Finds the root cause of a reason for an unhealthy cluster. It uses only alarm codes and member
/// names.
///
/// @param leader the member that serves as the leader; null if none does
record RootCauses(List<Reason> reasons, @Nullable String leader) {
    private static final List<AlarmCode> LOST =
            List.of(HealthReasons.MISSING, HealthReasons.UNREACHABLE, HealthReasons.AWAY);

    /// The conditions that impair one member. Each explains the symptoms that come later in this
    /// list.
    private static final List<AlarmCode> MEMBER_FAULTS =
            List.of(
                    HealthReasons.UNREACHABLE,
                    AlarmCode.STORAGE_FAULT,
                    AlarmCode.DATA_DIRECTORY_UNUSABLE,
                    AlarmCode.REWIND_INTERRUPTED,
                    AlarmCode.DATA_DIVERGED,
                    AlarmCode.DATA_ON_LATER_TIMELINE,
                    AlarmCode.WAL_MISSING,
                    AlarmCode.CLONE_FAILED,
                    AlarmCode.START_FAILED,
                    AlarmCode.LOGIN_REFUSED,
                    AlarmCode.NOT_ACCEPTING,
                    AlarmCode.NO_FREE_CONNECTION,
                    AlarmCode.MONITORING_FAILS,
                    HealthReasons.DOWN,
                    AlarmCode.REPLICATION_LOGIN_REFUSED,
                    AlarmCode.STANDBY_WITHOUT_WAL,
                    HealthReasons.NOT_REPLICATING,
                    HealthReasons.OTHER_TIMELINE,
                    HealthReasons.LAGGING,
                    HealthReasons.NOT_PROMOTABLE);

    /// The entries of [#MEMBER_FAULTS] that can have a cause. The earlier entries are root causes.
    private static final List<AlarmCode> SYMPTOMS =
            MEMBER_FAULTS.stream().dropWhile(code -> !code.equals(HealthReasons.DOWN)).toList();

    private static final List<AlarmCode> NO_STREAM =
            List.of(AlarmCode.STANDBY_WITHOUT_WAL, HealthReasons.NOT_REPLICATING);
    private static final List<AlarmCode> DCS_FAULTS =
            List.of(
                    AlarmCode.DCS_NO_MAJORITY,
                    AlarmCode.DCS_UNREACHABLE,
                    HealthReasons.FAILSAFE_ACTIVE);
    private static final List<AlarmCode> CONNECTION_FAULTS =
            List.of(
                    RehearsedRoutes.ADDRESS_UNUSABLE,
                    RehearsedRoutes.REQUEST_FAILS,
                    AlarmCode.DCS_VOTER_UNREACHABLE);

    /// The conditions of the whole cluster that can result from the failure of members.
    private static final List<AlarmCode> CLUSTER_SYMPTOMS =
            List.of(
                    HealthReasons.LEADER_DOWN,
                    AlarmCode.NO_LEADER,
                    AlarmCode.COMMITS_BLOCKED,
                    AlarmCode.COMMITS_WAITING,
                    HealthReasons.FEW_SYNC_STANDBYS,
                    HealthReasons.NO_FAILOVER);

    private static final List<AlarmCode> REDUNDANCY_SYMPTOMS =
            List.of(HealthReasons.FEW_SYNC_STANDBYS, HealthReasons.NO_FAILOVER);

    private static final List<AlarmCode> CAUSES_OF_CLUSTER_SYMPTOMS =
            Stream.of(
                            DCS_FAULTS,
                            CONNECTION_FAULTS,
                            LOST,
                            MEMBER_FAULTS,
                            List.of(HealthReasons.VOTER_LOST, HealthReasons.DRAINED))
                    .flatMap(List::stream)
                    .toList();

    private static final List<AlarmCode> COMMIT_SYMPTOMS =
            List.of(AlarmCode.COMMITS_BLOCKED, AlarmCode.COMMITS_WAITING);

    /// Returns the reason at the start of the chain, which may be the given one.
    Reason root(Reason reason) {
        // A note, such as a drain, explains what other members observe, but not an alarm that a
        // member has raised itself.
        return directCause(reason)
                .filter(cause -> !cause.equals(reason) && !(cause.isNote() && reason.raised()))
                .map(this::root)
                .orElse(reason);
    }

    private Optional<Reason> directCause(Reason reason) {
        if (isOneOf(reason, DCS_FAULTS)) {
            return first(DCS_FAULTS, _ -> true);
        }
        if (reason.alarm().is(HealthReasons.VOTER_LOST)) {
            // A voter need not be a member, so each lost member explains at most one.
            boolean explained = count(List.of(HealthReasons.VOTER_LOST)) <= count(LOST);
            return explained ? first(LOST, _ -> true) : Optional.empty();
        }
        if (isOneOf(reason, COMMIT_SYMPTOMS) && hasLostAndBrokenStandby()) {
            // Either standby could confirm the commits, so neither is the cause.
            var codes = Stream.of(DCS_FAULTS, CONNECTION_FAULTS, COMMIT_SYMPTOMS);
            return first(codes.flatMap(List::stream).toList(), _ -> true);
        }
        if (isOneOf(reason, CLUSTER_SYMPTOMS)) {
            // A note, such as a drain, can explain a lack of redundancy, but not that writes have
            // stopped.
            boolean excusable =
                    reason.isNote() || (!reason.raised() && isOneOf(reason, REDUNDANCY_SYMPTOMS));
            return first(CAUSES_OF_CLUSTER_SYMPTOMS, cause -> excusable || !cause.isNote())
                    .or(() -> first(CLUSTER_SYMPTOMS, cause -> excusable || !cause.isNote()));
        }
        Predicate<Reason> sameMember = other -> other.about().equals(reason.about());
        if (reason.alarm().is(AlarmCode.REPLICATION_LOGIN_REFUSED)) {
            return first(List.of(AlarmCode.REPLICATION_LOGIN_REFUSED), sameMember);
        }
        if (!isOneOf(reason, SYMPTOMS)) {
            return Optional.empty();
        }
        Optional<Reason> own =
                first(MEMBER_FAULTS, sameMember).filter(cause -> !cause.equals(reason));
        return own.isEmpty() && isOneOf(reason, NO_STREAM) ? causeAtLeader() : own;
    }

    private boolean hasLostAndBrokenStandby() {
        Predicate<Reason> ofStandby = reason -> !reason.about().equals(leader);
        return first(LOST, ofStandby).isPresent()
                && (first(List.of(HealthReasons.DOWN), ofStandby).isPresent()
                        || first(NO_STREAM, ofStandby).isPresent());
    }

    private Optional<Reason> causeAtLeader() {
        return leader == null
                ? first(LOST, _ -> true)
                : first(List.of(RehearsedRoutes.ADDRESS_UNUSABLE), r -> r.about().equals(leader));
    }

    /// Returns a reason with the earliest of these codes, and a note only if there is no other.
    private Optional<Reason> first(List<AlarmCode> codes, Predicate<Reason> wanted) {
        return codes.stream()
                .flatMap(code -> reasons.stream().filter(reason -> reason.alarm().is(code)))
                .filter(wanted)
                .min(Comparator.comparing(Reason::isNote));
    }

    private long count(List<AlarmCode> codes) {
        return reasons.stream().filter(reason -> isOneOf(reason, codes)).count();
    }

    private static boolean isOneOf(Reason reason, List<AlarmCode> codes) {
        return codes.stream().anyMatch(reason.alarm()::is);
    }
}
