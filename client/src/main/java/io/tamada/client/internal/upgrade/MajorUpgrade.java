package io.tamada.client.internal.upgrade;

import io.tamada.client.Changed;
import io.tamada.client.ClientException.InvalidRequest;
import io.tamada.client.ConfigTrial;
import io.tamada.client.OperationResult;
import io.tamada.client.Outcome;
import io.tamada.client.Reason;
import io.tamada.client.UpgradeOptions;
import io.tamada.client.UpgradePlan;
import io.tamada.client.UpgradeStatus;
import io.tamada.client.Verdict;
import io.tamada.client.internal.ClusterAccess;
import io.tamada.client.internal.GroupView;
import io.tamada.client.internal.MemberApi;
import io.tamada.client.internal.RestReply;
import io.tamada.client.internal.Results;
import io.tamada.client.internal.config.ConfigEdit;
import io.tamada.ha.dcs.WriteResult;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.upgrade.DataOffer;
import io.tamada.ha.upgrade.UpgradeCodec;
import io.tamada.ha.upgrade.UpgradeCommands;
import io.tamada.ha.upgrade.UpgradeRecord;
import io.tamada.ha.upgrade.UpgradeRecord.Phase;
import io.tamada.io.file.Sizes;
import io.tamada.operations.protocol.JsonBinding;
import io.tamada.operations.protocol.UpgradeFacts;
import java.nio.file.Path;
import java.time.Duration;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Starts, finishes and rolls back a major upgrade. Each of these is one write to the upgrade
/// record in the DCS; the agents do the work.
public final class MajorUpgrade {

    /// The timeout of a member's check. It is long because `pg_upgrade --check` visits every
    /// database.
    private static final Duration CHECK_TIMEOUT = Duration.ofMinutes(30);

    private static final int WRITES_MAX = 20;
    private static final DateTimeFormatter ID =
            DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss'Z'", Locale.ROOT)
                    .withZone(ZoneOffset.UTC);

    private final ClusterAccess access;
    private final boolean assumeStopped;
    private @Nullable UpgradePlanner planner;

    public MajorUpgrade(ClusterAccess access) {
        this(access, false);
    }

    /// Creates the commands.
    ///
    /// @param assumeStopped whether the operator has confirmed that absent members' servers are
    ///   stopped
    public MajorUpgrade(ClusterAccess access, boolean assumeStopped) {
        this.assumeStopped = assumeStopped;
        this.access = access;
    }

    /// Runs the checks on all members concurrently, and returns the plan. Each member checks only
    /// its own server.
    public UpgradePlan check(UpgradeOptions options) {
        GroupView group = access.dcs().read();
        UpgradePlanner planning = new UpgradePlanner(group, options);
        if (planning.checkCluster()) {
            List<MemberStatus> members = group.leaderFirst();
            List<Optional<RestReply>> replies =
                    MemberApi.concurrently(members, member -> check(member, options));
            for (int i = 0; i < members.size(); i++) {
                planning.addResponse(members.get(i).name(), replies.get(i).orElse(null));
            }
            planning.assignRoles();
        }
        planner = planning;
        return planning.summary();
    }

    /// Asks one member to run its checks; empty for a Patroni member, which is not asked.
    private Optional<RestReply> check(MemberStatus member, UpgradeOptions options) {
        Map<String, String> body = Map.of("bin_dir", options.binDir());
        return member.software() == null
                ? Optional.empty()
                : Optional.of(access.api().call(member, "POST", "upgrade", body, CHECK_TIMEOUT));
    }

    /// Returns whether the trial restore of the schema has failed in the last [#check].
    public boolean hasSchemaErrors() {
        return Objects.requireNonNull(planner).hasSchemaErrors();
    }

    /// Hands the plan of the last [#check] to the agents, and waits for them.
    public OperationResult start() {
        UpgradePlanner checked = Objects.requireNonNull(planner);
        if (!checked.summary().isPossible()) {
            throw new InvalidRequest(
                    Reason.INVALID_STATE,
                    checked.summary().verdicts().stream()
                            .filter(Verdict::isProblem)
                            .map(each -> each.about() + ": " + each.says())
                            .collect(
                                    Collectors.joining("; ", "The upgrade is not possible: ", "")));
        }
        GroupView now = access.dcs().read();
        if (!checked.isStillValidFor(now)) {
            throw new InvalidRequest(
                    Reason.CONFLICT,
                    "The cluster has changed since the check; run the command again");
        }
        Changed changed = Changed.NO;
        OptionalLong locks = checked.locks();
        if (locks.isPresent()) {
            ConfigEdit edit = new ConfigEdit(access, ConfigTrial.NONE);
            String name = "postgresql.parameters." + UpgradePlanner.LOCKS;
            OperationResult raised =
                    edit.store(edit.prepare(config -> config.with(name, locks.getAsLong())));
            if (raised.outcome() != Outcome.DONE) {
                return raised;
            }
            changed = raised.changed();
        }

        UpgradeRecord record =
                UpgradeRecord.of(checked.plan(ID.format(access.time().wall())))
                        .withAdvice(checked.tasksAfterUpgrade());
        return switch (write(record, now)) {
            case WriteResult.Applied _ -> Results.after(Changed.YES, awaitUpgraded(record));
            case WriteResult.Refused(String reason) ->
                    Results.failed(
                            Reason.CONFLICT,
                            changed,
                            "The DCS refused to store the state of the upgrade: " + reason);
            case WriteResult.Unknown(String problem) -> unknown(problem);
        };
    }

    /// Writes the record, unless it has changed since `seen` was read.
    private WriteResult write(UpgradeRecord record, GroupView seen) {
        return access.dcs().write(UpgradeCodec.encode(record), UpgradeCodec.unchanged(seen.view()));
    }

    private static OperationResult unknown(String problem) {
        return Results.unconfirmed(
                "The DCS did not respond (" + problem + "); see tamadactl upgrade --status");
    }

    /// Waits for an upgrade that an earlier command has started with the same `binDir`.
    ///
    /// @return empty if none is in progress
    public Optional<OperationResult> rejoin(UpgradeOptions options) {
        return Optional.ofNullable(UpgradeCodec.decode(access.dcs().read().view()))
                .filter(record ->
                        record.phase().compareTo(Phase.UPGRADED) <= 0
                                && Path.of(record.plan().to().binDir())
                                        .equals(Path.of(options.binDir()).normalize()))
                .map(this::awaitUpgraded);
    }

    private OperationResult awaitUpgraded(UpgradeRecord record) {
        return new UpgradeWatch(access, record.plan().id()).await(Phase.UPGRADED, Phase.FINISHED);
    }

    /// Returns the current or last upgrade.
    public Optional<UpgradeStatus> status() {
        GroupView group = access.dcs().read();
        return Optional.ofNullable(UpgradeCodec.decode(group.view()))
                .map(record -> status(group, record));
    }

    private UpgradeStatus status(GroupView group, UpgradeRecord record) {
        Map<String, String> members = new TreeMap<>();
        for (MemberName name : record.plan().roles().keySet()) {
            MemberStatus member = group.view().member(name);
            String now =
                    member == null
                            ? "absent"
                            : Objects.requireNonNullElse(member.progress(), group.state(member));
            members.put(
                    name.value(),
                    Stream.of(UpgradeWatch.memberProgress(record, name), now)
                            .filter(text -> !text.isEmpty())
                            .collect(Collectors.joining("; ")));
        }
        Phase phase = record.phase() == Phase.RESUMING ? Phase.OPENING : record.phase();
        return new UpgradeStatus(
                UpgradeStatus.Phase.valueOf(phase.name()),
                record.plan().from().version(),
                record.plan().to().version(),
                members,
                (record.note() + "\n" + advice(group, record)).strip());
    }

    /// Returns the member from which a rollback would restart, discarding the commits of the new
    /// version; empty if it would discard nothing.
    ///
    /// @throws InvalidRequest if no rollback is possible
    public Optional<String> checkRollback() {
        GroupView group = access.dcs().read();
        UpgradeRecord before = record(group);
        UpgradeRecord next = rolledBack(group, before);
        return next.isLossless() || next.equals(before)
                ? Optional.empty()
                : Optional.of(String.valueOf(next.successor()));
    }

    /// Returns to the old version.
    ///
    /// @param discardWrites whether commits of the new version may be discarded
    public OperationResult rollBack(boolean discardWrites) {
        return change(
                Phase.ROLLED_BACK,
                (group, record) -> {
                    UpgradeRecord next = rolledBack(group, record);
                    if (!discardWrites && !next.isLossless() && !next.equals(record)) {
                        throw new InvalidRequest(
                                Reason.INVALID_STATE,
                                "The new primary has started, so a rollback discards what has been written since");
                    }
                    return next;
                });
    }

    private UpgradeRecord rolledBack(GroupView group, UpgradeRecord record) {
        return accepted(commands(group, record).rollBack(assumeStopped));
    }

    private static UpgradeRecord accepted(UpgradeCommands.Result result) {
        return switch (result) {
            case UpgradeCommands.Accepted(UpgradeRecord next) -> next;
            case UpgradeCommands.Refused(String reason) ->
                    throw new InvalidRequest(Reason.INVALID_STATE, reason);
        };
    }

    private UpgradeCommands commands(GroupView group, UpgradeRecord record) {
        Map<MemberName, DataOffer> offers = new TreeMap<>();
        for (MemberStatus member :
                record.phase().isTentative() ? List.<MemberStatus>of() : group.members()) {
            if (access.api().get(member, "upgrade").json() instanceof Map<?, ?> facts
                    && !facts.isEmpty()) {
                offers.put(
                        member.name(),
                        JsonBinding.readWithDefaults(facts, UpgradeFacts.NONE).offer());
            }
        }
        return new UpgradeCommands(record, group.view(), group.settings(), offers);
    }

    /// Returns advice with the command that gives the cluster a primary again; empty if none is
    /// needed or known.
    private String advice(GroupView group, UpgradeRecord record) {
        UpgradeCommands.Remedy remedy = commands(group, record).remedy();
        if (remedy == null) {
            return "";
        }
        String cluster = access.dcs().name();
        String condition =
                "If the absent members do not return"
                        + (remedy.assumeStopped() ? " and their servers are stopped, " : ", ")
                        + remedy.member()
                        + " can take over, without the commits that only they have. Run: tamadactl ";
        String advice =
                switch (remedy.kind()) {
                    case RESUME ->
                            "No server is started while the cluster is paused. Run: tamadactl resume "
                                    + cluster;
                    case ROLL_BACK -> condition + "upgrade " + cluster + " --rollback";
                    case FINISH -> condition + "upgrade " + cluster + " --finish";
                    case FAIL_OVER ->
                            condition + "failover " + cluster + " --candidate " + remedy.member();
                };
        return remedy.assumeStopped() ? advice + " --assume-stopped" : advice;
    }

    /// Returns the response to `GET /upgrade`; [UpgradeFacts#NONE] if there is none.
    private static UpgradeFacts facts(ClusterAccess access, MemberStatus member) {
        return JsonBinding.readWithDefaults(
                access.api().get(member, "upgrade").json(), UpgradeFacts.NONE);
    }

    /// Finishes the upgrade, after which there is no rollback.
    public OperationResult finish() {
        return change(Phase.FINISHED, this::finished);
    }

    /// Returns the member that would take over with its upgraded data, in place of a rollback;
    /// empty for an ordinary finish.
    ///
    /// @throws InvalidRequest if the upgrade cannot be finished now
    public Optional<String> checkFinish() {
        GroupView group = access.dcs().read();
        UpgradeRecord next = finished(group, record(group));
        return next.phase() == Phase.RESUMING
                ? Optional.of(String.valueOf(next.successor()))
                : Optional.empty();
    }

    private UpgradeRecord finished(GroupView group, UpgradeRecord record) {
        UpgradeRecord next = accepted(commands(group, record).finish(assumeStopped));
        if (record.phase() == Phase.UPGRADED) {
            requireRoomForClone(group, record.plan().held());
        }
        return next;
    }

    /// Checks that the held standby has enough free space. If the WAL since the upgrade is no
    /// longer available, that standby is cloned beside its old data.
    private void requireRoomForClone(GroupView group, @Nullable MemberName name) {
        MemberStatus held = name == null ? null : group.view().member(name);
        MemberStatus leader = group.leader();
        Long needed = held == null || leader == null ? null : facts(access, leader).cloneBytes();
        Long free = held == null || needed == null ? null : facts(access, held).freeBytes();
        if (needed != null && free != null && free < needed) {
            throw new InvalidRequest(
                    Reason.INVALID_STATE,
                    "%s must be cloned, which needs %s beside its old data, but %s are free. Free some space; or stop its agent, run --finish, and move its data away before you start it"
                            .formatted(name, Sizes.text(needed), Sizes.text(free)));
        }
    }

    private static UpgradeRecord record(GroupView group) {
        UpgradeRecord record = UpgradeCodec.decode(group.view());
        if (record == null) {
            throw new InvalidRequest(Reason.INVALID_STATE, "This cluster has no major upgrade");
        }
        return record;
    }

    /// Changes the upgrade record with compare-and-set, and waits for the wanted phase. The agents
    /// write the record too, so the change is computed again after each conflict.
    private OperationResult change(
            Phase wanted, BiFunction<GroupView, UpgradeRecord, UpgradeRecord> change) {
        for (int i = 0; i < WRITES_MAX; i++) {
            GroupView group = access.dcs().read();
            UpgradeRecord before = record(group);
            UpgradeRecord next = change.apply(group, before);
            UpgradeWatch watch = new UpgradeWatch(access, next.plan().id());
            if (next.equals(before)) {
                return Results.after(Changed.NO, watch.await(wanted));
            }
            WriteResult result = write(next, group);
            if (result instanceof WriteResult.Unknown(String problem)) {
                return unknown(problem);
            }
            if (result instanceof WriteResult.Applied) {
                return Results.after(Changed.YES, watch.await(wanted));
            }
        }
        return Results.refused(
                Reason.DCS_REJECTED, "The DCS keeps refusing to store the state of the upgrade");
    }

    /// Returns what an upgrade has left for the operator to do, for `doctor`.
    public static List<Verdict> verdicts(ClusterAccess access, GroupView group) {
        UpgradeRecord record = UpgradeCodec.decode(group.view());
        if (record == null) {
            return List.of();
        }
        if (!record.phase().isFinal()) {
            return List.of(
                    Verdict.warning(
                            "cluster",
                            "the upgrade to version "
                                    + record.plan().to().version()
                                    + " has not ended",
                            "see tamadactl upgrade --status, and use --finish or --rollback"));
        }
        List<Verdict> found = new ArrayList<>();
        for (MemberStatus member : group.members()) {
            String binDir = facts(access, member).binDir();
            if (binDir != null) {
                found.add(
                        Verdict.warning(
                                member.name().value(),
                                "after a major upgrade, it uses different PostgreSQL binaries from those in its configuration",
                                "set postgresql.bin_dir to " + binDir + ", and reload"));
            }
        }
        return List.copyOf(found);
    }
}
