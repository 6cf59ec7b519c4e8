package io.tamada.ha.upgrade;

import io.tamada.ha.model.ClusterSettings;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.upgrade.DataOffer.Copy;
import io.tamada.ha.upgrade.UpgradeRecord.Phase;
import io.tamada.ha.upgrade.UpgradeRecord.Progress;
import io.tamada.ha.upgrade.UpgradeRecord.Role;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Decides how an operator's command changes the upgrade record, and which command a cluster
/// without a primary needs. Has no side effects.
///
/// @param offers the responses of the members; one that is missing did not respond
public record UpgradeCommands(
        UpgradeRecord record,
        ClusterView view,
        ClusterSettings settings,
        Map<MemberName, DataOffer> offers) {
    private static final String REQUESTED = "an operator requested it";

    /// The result of a command.
    public sealed interface Result {}

    /// The command is accepted, and `next` replaces the record if it differs.
    public record Accepted(UpgradeRecord next) implements Result {}

    /// The command is refused, and nothing changes.
    public record Refused(String reason) implements Result {}

    /// A command that brings the cluster back into service with intact data.
    ///
    /// @param member the member that then leads; null if the command does not choose one
    /// @param assumeStopped whether the operator must confirm that absent members' servers are
    ///   stopped
    public record Remedy(Kind kind, @Nullable MemberName member, boolean assumeStopped) {
        public enum Kind {
            RESUME,
            ROLL_BACK,
            FINISH,
            FAIL_OVER
        }
    }

    /// Returns to the old version.
    ///
    /// @param assumeStopped whether the operator has confirmed that absent members' servers are
    ///   stopped
    public Result rollBack(boolean assumeStopped) {
        Phase phase = record.phase();
        if (phase.isTentative()) {
            return new Accepted(record.abandoned(REQUESTED));
        }
        if (phase == Phase.ROLLED_BACK) {
            return new Accepted(record);
        }
        MemberName next = rollbackLeader();
        if (phase == Phase.REVERTING
                && (successorCanTakeOver() || Objects.equals(next, record.successor()))) {
            return takeover(record, assumeStopped);
        }
        if (phase == Phase.FINISHED
                ? !isLost(DataOffer::upgraded)
                : phase == Phase.RESUMING && successorCanTakeOver() && !isStalled()) {
            return new Refused("The upgrade is finished, so it cannot be rolled back");
        }
        if (next != null) {
            return takeover(record.revertingTo(next, REQUESTED), assumeStopped);
        }
        MemberName held = record.plan().held();
        return new Refused(
                held == null
                        ? "No standby was held on the old version, so the upgrade cannot be rolled back; restore a backup"
                        : held
                                + " cannot take over: its agent must respond, and it needs its old data and the programs of version "
                                + record.plan().from().version()
                                + "; see --status");
    }

    /// Returns the member that would lead after a rollback; null if there is none. The held standby
    /// is preferred, because any other may lose its old data at any moment while a primary runs.
    private @Nullable MemberName rollbackLeader() {
        MemberName held = record.plan().held();
        if (held != null && offer(held).old() != null) {
            return held;
        }
        return hasPrimary()
                ? null
                : best(DataOffer::old, name -> !name.equals(record.plan().leader()));
    }

    /// Finishes the upgrade, after which it cannot be rolled back. Also gives up a rollback that
    /// cannot be completed.
    ///
    /// @param assumeStopped as for [#rollBack]
    public Result finish(boolean assumeStopped) {
        Phase phase = record.phase();
        if (phase.isUpgraded()) {
            return giveUpRollback();
        }
        if (phase == Phase.RESUMING && successorCanTakeOver()) {
            return takeover(record, assumeStopped);
        }
        boolean stranded =
                phase.isTakeover()
                        ? !successorCanTakeOver() || isStalled()
                        : phase == Phase.ROLLED_BACK && isLost(DataOffer::old);
        MemberName next = stranded ? best(DataOffer::upgraded, _ -> true) : null;
        return next == null
                ? new Refused("The cluster does not run the new version; see --status")
                : takeover(record.resumingWith(next), assumeStopped);
    }

    private Result giveUpRollback() {
        boolean canRollBack =
                record.phase() == Phase.UPGRADED
                        && record.plan().roles().keySet().stream()
                                .anyMatch(name -> record.progressOf(name) != Progress.LINKED);
        if (canRollBack && !hasPrimary()) {
            return new Refused(
                    "The upgrade cannot be finished while the new version has no running primary");
        }
        if (settings.paused()) {
            return new Refused(
                    "The cluster is paused, so the held standby would not start; run tamadactl resume");
        }
        List<MemberName> behind = notUpgraded(record, view);
        return canRollBack && !behind.isEmpty()
                ? new Refused(
                        "The upgrade cannot be finished until "
                                + behind
                                + " have a commit of the new version; wait for them, repair them or stop them")
                : new Accepted(record.withPhase(Phase.FINISHED));
    }

    /// Returns the members that are present and have not written or replayed a commit of the new
    /// version, apart from the held standby.
    public static List<MemberName> notUpgraded(UpgradeRecord record, ClusterView view) {
        return view.members().values().stream()
                .filter(member -> record.plan().roleOf(member.name()) != Role.HOLD)
                .filter(member ->
                        record.mayHaveOtherVersion(member.name())
                                || !member.isRunning()
                                || !(member.isPrimary()
                                        ? record.firstCommit() != null || record.analyzed()
                                        : record.isReplayedAt(member.replayed())))
                .map(MemberStatus::name)
                .toList();
    }

    private Result takeover(UpgradeRecord next, boolean assumeStopped) {
        if (settings.paused()) {
            return new Refused(
                    "The cluster is paused, so no server is stopped or fenced; start all agents, and run tamadactl resume");
        }
        List<MemberName> unknown = mayRunUnfenced(next);
        return unknown.isEmpty()
                ? new Accepted(next)
                : assumeStopped
                        ? new Accepted(next.unfenced(false))
                        : new Refused(
                                "The cluster was paused, so the servers of "
                                        + unknown
                                        + " may run without their agents. Start those agents, or make sure that the servers are stopped and add --assume-stopped");
    }

    private List<MemberName> mayRunUnfenced(UpgradeRecord next) {
        return next.unfenced() && !next.isLossless()
                ? notStopped(next, view).stream().filter(name -> !offers.containsKey(name)).toList()
                : List.of();
    }

    /// Returns the known members, other than the successor, that have not reported their stop for a
    /// takeover.
    public static List<MemberName> notStopped(UpgradeRecord record, ClusterView view) {
        return Stream.of(
                        record.plan().roles(),
                        record.progress(),
                        view.members(),
                        view.failsafe().value().members())
                .flatMap(members -> members.keySet().stream())
                .filter(name ->
                        !name.equals(record.successor())
                                && record.progressOf(name) != Progress.STOPPED)
                .distinct()
                .sorted()
                .toList();
    }

    /// Returns what to run if the absent members do not return; null if nothing is needed, or if no
    /// command can help.
    public @Nullable Remedy remedy() {
        if (hasPrimary()) {
            return null;
        }
        if (settings.paused()) {
            return new Remedy(Remedy.Kind.RESUME, null, false);
        }
        Phase phase = record.phase();
        if (phase.isTentative()
                || (phase == Phase.OPENING
                        && offers.containsKey(record.plan().leader())
                        && !isStalled())) {
            return null;
        }
        if (phase.isUpgraded() || phase == Phase.ROLLED_BACK) {
            if (!view.isLeaderless()) {
                return null;
            }
            Function<DataOffer, @Nullable Copy> version =
                    phase.isUpgraded() ? DataOffer::upgraded : DataOffer::old;
            MemberName candidate = best(version, _ -> true);
            if (candidate != null) {
                return new Remedy(Remedy.Kind.FAIL_OVER, candidate, false);
            }
        }
        Remedy back = remedy(Remedy.Kind.ROLL_BACK, this::rollBack);
        Remedy forward = remedy(Remedy.Kind.FINISH, this::finish);
        return back == null || (forward != null && phase == Phase.RESUMING) ? forward : back;
    }

    private @Nullable Remedy remedy(Remedy.Kind kind, Function<Boolean, Result> command) {
        return command.apply(true) instanceof Accepted(UpgradeRecord next)
                        && next.phase().isTakeover()
                        && !next.equals(record)
                ? new Remedy(kind, next.successor(), command.apply(false) instanceof Refused)
                : null;
    }

    private DataOffer offer(MemberName name) {
        return offers.getOrDefault(name, DataOffer.NONE);
    }

    private boolean hasPrimary() {
        MemberStatus leader = view.leaderMember();
        return leader != null && leader.isRunning() && leader.isPrimary();
    }

    /// A successor that has a member key but does not respond is assumed to be able to take over.
    private boolean successorCanTakeOver() {
        MemberName name = Objects.requireNonNull(record.successor());
        return view.member(name) != null
                && (!offers.containsKey(name)
                        || record.isLossless()
                        || (record.phase() == Phase.REVERTING
                                        ? offer(name).old()
                                        : offer(name).upgraded())
                                != null);
    }

    /// Whether the member that must start the primary holds the lease, but reports that the upgrade
    /// has stalled.
    private boolean isStalled() {
        MemberStatus leader = view.leaderMember();
        return leader != null
                && leader.alarms().stream().anyMatch(alarm -> alarm.is(UpgradeRecord.STALLED));
    }

    /// Whether all members that are present have responded, and none has this version.
    private boolean isLost(Function<DataOffer, @Nullable Copy> version) {
        return view.isLeaderless()
                && offers.keySet().containsAll(view.members().keySet())
                && best(version, _ -> true) == null;
    }

    private @Nullable MemberName best(
            Function<DataOffer, @Nullable Copy> version, Predicate<MemberName> eligible) {
        return offers.keySet().stream()
                .sorted()
                .filter(eligible)
                .filter(name -> version.apply(offer(name)) != null)
                .max(
                        Comparator.comparing(
                                name -> Objects.requireNonNull(version.apply(offer(name))),
                                Copy.ORDER))
                .orElse(null);
    }

    /// Returns why a change of the configuration is refused; null if it is not. Maintenance mode is
    /// refused while the upgrade has stopped the standbys: no server is started in that mode, and
    /// in strict synchronous mode no commit returns until a standby runs.
    public static @Nullable String pauseObjection(
            ClusterView view, ConfigDocument before, ConfigDocument after) {
        ClusterSettings wanted = ClusterSettings.of(after);
        UpgradeRecord record = UpgradeCodec.decode(view);
        if (record == null
                || !wanted.paused()
                || ClusterSettings.of(before).paused()
                || !wanted.replication().isStrict()) {
            return null;
        }

        boolean stopped =
                switch (record.phase()) {
                    case STOPPING, CONVERTING, OPENING -> true;
                    case UPGRADED -> {
                        List<MemberName> linking = record.plan().with(Role.LINK);
                        yield linking.stream().anyMatch(name -> view.member(name) != null)
                                && linking.stream()
                                        .allMatch(
                                                name -> record.progressOf(name).isBeforeUpgrade());
                    }
                    case PREPARING, FINISHED, REVERTING, RESUMING, ROLLED_BACK -> false;
                };
        return stopped
                ? "A major upgrade has stopped the standbys, so a pause would block all commits; wait for it, or run tamadactl upgrade --rollback"
                : null;
    }
}
