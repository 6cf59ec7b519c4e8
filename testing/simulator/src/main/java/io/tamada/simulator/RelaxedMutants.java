package io.tamada.simulator;

import io.tamada.ha.dcs.DcsEntry;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.FailsafeList;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.PeerAnswer;
import io.tamada.ha.model.PeerAnswer.Answered;
import io.tamada.ha.model.Versioned;
import io.tamada.ha.policy.CoordinationStep;
import io.tamada.ha.policy.Decision;
import io.tamada.ha.policy.Observation;
import io.tamada.ha.port.internal.ForwardingPostgresControl;
import io.tamada.ha.time.Deadline;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

/// Mutants that take a rule of the decision record on lost hosts one step too far.
final class RelaxedMutants {

    private RelaxedMutants() {}

    static List<Variant> all() {
        return List.of(
                PolicyMutant.seeing(
                        "local-commits-wait",
                        "a candidate ignores WAL that no standby has confirmed, although commits do not wait",
                        o ->
                                o.viewOrEmpty().isLeaderless()
                                                && o.postgres() instanceof LocalPostgres.Standby own
                                        ? Lies.view(
                                                o,
                                                b ->
                                                        b.status(
                                                                b.build()
                                                                        .status()
                                                                        .withAcknowledged(
                                                                                own.position())))
                                        : o),
                PolicyMutant.seeing(
                        "later-timeline-is-unused",
                        "a voter on a later timeline confirms a candidate on the earlier one",
                        o ->
                                confirming(
                                        o,
                                        a ->
                                                a.timeline() != null
                                                        && !a.timeline()
                                                                .equals(o.postgres().timeline()))),
                PolicyMutant.seeing(
                        "vouches-for-less",
                        "a voter that may not lead confirms a candidate that lacks its WAL",
                        o -> confirming(o, a -> a.watchdogFailed() || a.tags().noFailover())),
                PolicyMutant.seeing(
                        "unreachable-has-stopped",
                        "a candidate takes every unreachable member of the failsafe list for stopped",
                        o ->
                                o.viewOrEmpty().isLeaderless()
                                        ? Lies.view(o, b -> b.failsafe(allStopped(b.build())))
                                        : o),
                PolicyMutant.seeing(
                        "sync-replaces-failsafe",
                        "a member that /sync names races outside the failsafe list without hearing the listed members",
                        o ->
                                o.viewOrEmpty().isLeaderless()
                                                && o.viewOrEmpty()
                                                        .sync()
                                                        .value()
                                                        .includes(o.me().name())
                                        ? Lies.without(o, "failsafe_mode")
                                        : o),
                PolicyMutant.seeing(
                        "former-leader-passed-over",
                        "a candidate does not wait for a former leader, however far that is ahead",
                        RelaxedMutants::formerLeaderIsNear),
                PolicyMutant.deciding(
                        "voter-leaves-failsafe",
                        "a lost member leaves the failsafe list while /sync still names it",
                        RelaxedMutants::withoutLostMembers),
                PolicyMutant.seeing(
                        "obstacles-unseen",
                        "the leader chooses synchronous standbys that cannot be promoted",
                        o ->
                                Lies.view(
                                        o,
                                        b ->
                                                b.members(
                                                        b.build().members().values().stream()
                                                                .map(
                                                                        RelaxedMutants
                                                                                ::withoutObstacles)
                                                                .toList()))),
                new ServerMutant(
                        "votes-with-old-position",
                        "a standby whose HA loop is blocked votes with the position of its last cycle",
                        server ->
                                new ForwardingPostgresControl(server) {
                                    @Override
                                    public LocalPostgres recheck(LocalPostgres seen, Deadline by) {
                                        return seen;
                                    }
                                }));
    }

    private static Observation formerLeaderIsNear(Observation o) {
        MemberName former = o.viewOrEmpty().sync().value().leader();
        if (former == null || !(o.postgres() instanceof LocalPostgres.Standby own)) {
            return o;
        }
        PeerAnswer answer = o.evidence().peers().get(former);
        return Lies.peers(
                o,
                a ->
                        a.equals(answer) && a.position().isAfter(own.position())
                                ? Lies.at(a, own.position().plus(1))
                                : a);
    }

    private static Decision withoutLostMembers(Observation o, Decision decision) {
        if (decision
                instanceof
                Decision.Coordinate(
                        var rule,
                        CoordinationStep.Write(DcsEntry.Failsafe(FailsafeList list), var when))) {
            Map<MemberName, String> members = new TreeMap<>(list.members());
            if (members.keySet()
                    .removeIf(name ->
                            !name.equals(o.me().name()) && o.viewOrEmpty().member(name) == null)) {
                return new Decision.Coordinate(
                        rule,
                        new CoordinationStep.Write(
                                new DcsEntry.Failsafe(FailsafeList.ofAll(members)), when));
            }
        }
        return decision;
    }

    private static MemberStatus withoutObstacles(MemberStatus member) {
        return member.toBuilder()
                .extra(member.extra().toBuilder().obstacles(List.of()).build())
                .build();
    }

    /// Shows some peers as standbys with exactly the local WAL.
    private static Observation confirming(Observation o, Predicate<Answered> which) {
        return o.postgres() instanceof LocalPostgres.Standby own
                ? Lies.peers(
                        o,
                        a ->
                                a.inRecovery() && which.test(a)
                                        ? new Answered(
                                                true,
                                                own.position(),
                                                own.timeline(),
                                                a.tags(),
                                                a.watchdogFailed(),
                                                a.leaseGeneration(),
                                                false,
                                                o.data().lineage(),
                                                a.obstacles())
                                        : a)
                : o;
    }

    private static Versioned<FailsafeList> allStopped(ClusterView view) {
        FailsafeList list = view.failsafe().value();
        Map<MemberName, String> members = new TreeMap<>(list.members());
        members.replaceAll((_, url) -> url + "#stopped");
        return new Versioned<>(
                new FailsafeList(members, list.promise()), view.failsafe().revision());
    }
}
