package io.tamada.client.internal.upgrade;

import io.tamada.client.UpgradeOptions;
import io.tamada.client.UpgradePlan;
import io.tamada.client.Verdict;
import io.tamada.client.internal.GroupView;
import io.tamada.client.internal.RestReply;
import io.tamada.ha.limits.PostgresVersions;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.Finding;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.ReplicationMode;
import io.tamada.ha.model.internal.Errors;
import io.tamada.ha.model.internal.SlotNames;
import io.tamada.ha.model.internal.Values;
import io.tamada.ha.upgrade.UpgradeCodec;
import io.tamada.ha.upgrade.UpgradeRecord;
import io.tamada.ha.upgrade.UpgradeRecord.Plan;
import io.tamada.ha.upgrade.UpgradeRecord.Role;
import io.tamada.io.file.Sizes;
import io.tamada.operations.protocol.MemberCheck;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Combines the results of the members' checks into an upgrade plan. Has no side effects.
final class UpgradePlanner {

    static final String LOCKS = "max_locks_per_transaction";

    private static final String CLUSTER = "cluster";
    private static final String MANUALLY = "use the manual procedure";
    private static final long WAL_RETENTION_MIN = 1L << 30;

    /// A standby that lags by more than this causes a warning, because clients wait while it
    /// replays the rest.
    private static final long LAG_MAX = 64L << 20;

    private final GroupView group;
    private final UpgradeOptions options;
    private final List<Verdict> verdicts = new ArrayList<>();
    private final Map<MemberName, MemberCheck> checks = new TreeMap<>();
    private final Map<MemberName, Role> roles = new TreeMap<>();

    UpgradePlanner(GroupView group, UpgradeOptions options) {
        this.group = group;
        this.options = options;
    }

    private void problem(Object about, String says, String advice) {
        verdicts.add(Verdict.problem(about.toString(), says, advice));
    }

    private void warning(Object about, String says, String advice) {
        verdicts.add(Verdict.warning(about.toString(), says, advice));
    }

    /// Checks what the DCS shows.
    ///
    /// @return whether it makes sense to ask the members
    boolean checkCluster() {
        ClusterView view = group.view();
        UpgradeRecord earlier = UpgradeCodec.decode(view);
        MemberStatus leader = group.leader();
        if (group.group() != null) {
            problem(CLUSTER, "a Citus cluster cannot be upgraded with this command", MANUALLY);
        }
        if (group.settings().isStandbyCluster()) {
            problem(
                    CLUSTER,
                    "a standby cluster cannot be upgraded",
                    "upgrade its source, and create it again");
        } else if (earlier != null && !earlier.phase().isFinal()) {
            problem(
                    CLUSTER,
                    "another upgrade is still in progress",
                    "see --status, and use --finish or --rollback");
        } else if (leader == null || !leader.isRunning() || view.systemId() == null) {
            problem(CLUSTER, "there is no running primary", "see tamadactl why");
        }
        if (!options.binDir().startsWith("/")) {
            problem(
                    CLUSTER,
                    "'" + options.binDir() + "' is not an absolute path",
                    "name the directory as it is on the members' hosts");
        }
        boolean askable = verdicts.isEmpty();
        if (group.settings().paused()) {
            problem(CLUSTER, "the cluster is paused", "run tamadactl resume");
        }
        if (view.failover() != null) {
            problem(
                    CLUSTER,
                    "a switchover or failover is pending",
                    "wait for it, or run tamadactl flush switchover");
        }
        Set<String> absent = new TreeSet<>(view.status().retainSlots());
        view.members().keySet().forEach(name -> absent.remove(SlotNames.of(name)));
        absent.forEach(name ->
                warning(
                        name,
                        "it is absent, and is cloned when it returns",
                        "start it before the upgrade to avoid the clone"));
        return askable;
    }

    /// Adds a member's response to `POST /upgrade`; null if it runs Patroni, which is not asked.
    void addResponse(MemberName name, @Nullable RestReply reply) {
        if (reply == null) {
            problem(name, "it runs Patroni", "replace it with Tamada first, or " + MANUALLY);
        } else if (reply.statusOrZero() == 404 || reply.statusOrZero() == 501) {
            problem(name, "its agent does not support this command", "upgrade the agent first");
        } else if (reply.statusOrZero() == 200) {
            try {
                MemberCheck check = MemberCheck.parse(reply.json());
                checks.put(name, check);
                for (Finding each : check.findings()) {
                    var level = each.isCritical() ? Verdict.Level.PROBLEM : Verdict.Level.WARNING;
                    verdicts.add(new Verdict(level, name.value(), each.message(), each.remedy()));
                }
            } catch (IllegalArgumentException e) {
                problem(
                        name,
                        "its response is not valid: " + Errors.text(e),
                        "use the same release for the agents and this command");
            }
        } else {
            problem(
                    name,
                    "it could not be checked: " + reply.details(),
                    "repair the member, or stop it");
        }
    }

    /// Decides how each member gets the new version.
    void assignRoles() {
        MemberName leader = group.leaderName();
        MemberCheck ofLeader = leader == null ? null : checks.get(leader);
        if (leader == null || ofLeader == null) {
            return;
        }
        List<MemberStatus> standbys =
                group.members().stream()
                        .filter(member ->
                                checks.containsKey(member.name()) && !group.isLeader(member))
                        .toList();
        roles.put(leader, Role.LEADER);
        for (MemberStatus standby : standbys) {
            roles.put(standby.name(), whyClone(standby).isEmpty() ? Role.LINK : Role.CLONE);
        }
        // In synchronous mode the agent chooses the standbys, and not the operator's own
        // synchronous_standby_names.
        ReplicationMode mode = group.settings().replication();
        MemberCheck.SyncNeed sync =
                mode.isSynchronous() ? MemberCheck.SyncNeed.NONE : ofLeader.sync();
        if (options.wayBack()) {
            chooseHeldStandby(standbys, sync);
        } else {
            warning(
                    CLUSTER,
                    "the upgrade cannot be rolled back once the new primary has started",
                    "take a backup first");
        }
        locks().ifPresent(locks ->
                warning(
                        CLUSTER,
                        LOCKS
                                + " will be raised to "
                                + locks
                                + ", because the new version needs that for as many locks",
                        ""));
        standbys.forEach(standby -> checkStandby(standby, ofLeader));
        List<MemberStatus> linked =
                standbys.stream()
                        .filter(standby -> roles.get(standby.name()) == Role.LINK)
                        .toList();
        if (mode.isStrict() && linked.stream().allMatch(standby -> standby.tags().noSync())) {
            problem(
                    CLUSTER,
                    "in strict synchronous mode all commits would block, because no synchronous standby is upgraded together with the primary",
                    "add a standby, or use --no-hold");
        }
        long atOnce =
                linked.stream()
                        .filter(each -> sync.standbys().contains(each.name().value()))
                        .count();
        if (atOnce < sync.count()) {
            problem(
                    CLUSTER,
                    "commits would wait: the primary's synchronous_standby_names needs "
                            + sync.count()
                            + " of its standbys, but "
                            + atOnce
                            + " would get the new version at once",
                    "hold another standby, use --no-hold, or change that parameter");
        }
    }

    private MemberCheck check(MemberStatus member) {
        return Objects.requireNonNull(checks.get(member.name()));
    }

    private static boolean isStreaming(MemberStatus standby) {
        return "streaming".equals(standby.replicationState());
    }

    private String whyClone(MemberStatus standby) {
        return isStreaming(standby) ? check(standby).whyClone() : "it does not stream";
    }

    /// Chooses the standby that keeps the old version. It prefers one that can be promoted, and
    /// that the upgraded cluster needs least for synchronous replication.
    private void chooseHeldStandby(List<MemberStatus> standbys, MemberCheck.SyncNeed sync) {
        String wanted = options.held();
        MemberStatus held =
                standbys.stream()
                        .filter(standby ->
                                isStreaming(standby)
                                        && !check(standby).delayed()
                                        && (wanted == null
                                                || standby.name().value().equals(wanted)))
                        .min(
                                Comparator.<MemberStatus, Boolean>comparing(
                                                standby -> standby.tags().noFailover())
                                        .thenComparing(standby ->
                                                sync.standbys().contains(standby.name().value()))
                                        .thenComparing(standby -> !standby.tags().noSync())
                                        .thenComparing(standby ->
                                                group.view().sync().value().lists(standby.name()))
                                        .thenComparing(
                                                MemberStatus::name, Comparator.reverseOrder()))
                        .orElse(null);
        if (held == null) {
            problem(
                    CLUSTER,
                    (wanted == null
                                    ? "there is no standby that streams without delay"
                                    : wanted + " is not a standby that streams without delay")
                            + ", so the upgrade could not be rolled back",
                    "hold another standby, or use --no-hold");
            return;
        }
        roles.put(held.name(), Role.HOLD);
        if (standbys.size() == 1) {
            warning(
                    CLUSTER,
                    "the only standby is held on the old version for a rollback, so there is no failover until --finish",
                    "use --no-hold if failover matters more than a rollback");
        } else if (!held.tags().noFailover()
                && standbys.stream().noneMatch(other -> !other.equals(held) && mayLead(other))) {
            warning(
                    CLUSTER,
                    held.name()
                            + " is held for a rollback and the other standbys are tagged nofailover or nosync, so there is no failover until --finish",
                    "use --hold to hold one of those, or --no-hold");
        }
        if (held.tags().noFailover()) {
            warning(
                    held.name(),
                    "a rollback promotes it, although it is tagged nofailover",
                    "hold another standby if it must never be the leader");
        }
    }

    private boolean mayLead(MemberStatus standby) {
        return !standby.tags().noFailover()
                && !(standby.tags().noSync() && group.settings().replication().isSynchronous());
    }

    private void checkStandby(MemberStatus standby, MemberCheck ofLeader) {
        MemberCheck check = check(standby);
        int version = check.to().version();
        int wanted = ofLeader.to().version();
        if (version != 0 && wanted != 0 && version != wanted) {
            problem(
                    standby.name(),
                    "%s has version %s here, but %s on the leader"
                            .formatted(options.binDir(), version, wanted),
                    "install the same version on every host");
        }
        Lsn replayed = standby.replayed();
        long lag = replayed == null ? 0 : group.view().status().optime().minus(replayed);
        if (!whyClone(standby).isEmpty()) {
            warning(standby.name(), "it will be cloned, because " + whyClone(standby), "");
            if (check.whyClone().isEmpty() && check.freeBytes() < check.dataBytes()) {
                problem(
                        standby.name(),
                        "a clone needs "
                                + Sizes.text(check.dataBytes())
                                + " beside the old data, but "
                                + Sizes.text(check.freeBytes())
                                + " are free",
                        "free some space, or stop the member and empty it");
            }
        } else if (lag > LAG_MAX) {
            warning(
                    standby.name(),
                    "it lags by " + Sizes.text(lag) + ", which can lengthen the write gap",
                    "wait until it has caught up");
        }
    }

    /// Returns the tasks after the upgrade that the members' checks have found; empty if there are
    /// none.
    String tasksAfterUpgrade() {
        return checks.values().stream()
                .flatMap(check -> check.findings().stream())
                .filter(found -> found.code().equals(MemberCheck.AFTERWARDS))
                .map(Finding::text)
                .collect(Collectors.joining("; "));
    }

    boolean hasSchemaErrors() {
        return checks.values().stream()
                .flatMap(check -> check.findings().stream())
                .anyMatch(found -> found.code().equals(MemberCheck.SCHEMA));
    }

    /// Returns the `max_locks_per_transaction` that keeps the configured capacity; empty if the
    /// configuration needs no change.
    OptionalLong locks() {
        UpgradePlan plan = summary();
        OptionalLong configured =
                Values.integer(group.settings().document().at("postgresql", "parameters", LOCKS));
        return configured.isPresent()
                        && PostgresVersions.halvesLocks(plan.oldVersion(), plan.newVersion())
                ? OptionalLong.of(2 * configured.getAsLong())
                : OptionalLong.empty();
    }

    UpgradePlan summary() {
        MemberCheck ofLeader = group.leaderName() == null ? null : checks.get(group.leaderName());
        Map<String, UpgradePlan.Method> methods = new TreeMap<>();
        roles.forEach(
                (name, role) -> methods.put(name.value(), UpgradePlan.Method.valueOf(role.name())));
        return new UpgradePlan(
                ofLeader == null ? 0 : ofLeader.from().version(),
                ofLeader == null ? 0 : ofLeader.to().version(),
                methods,
                verdicts);
    }

    /// Returns the plan for the agents. The WAL that is retained for the held standby is limited to
    /// the size of a clone, but at least 1 GB, and never exceeds half of any member's free space.
    Plan plan(String id) {
        MemberCheck ofLeader =
                Objects.requireNonNull(checks.get(Objects.requireNonNull(group.leaderName())));
        long room =
                checks.values().stream().mapToLong(MemberCheck::freeWalBytes).min().orElse(0) / 2;
        return new Plan(
                id,
                ofLeader.from(),
                ofLeader.to(),
                Objects.requireNonNull(group.view().systemId()),
                roles,
                Math.min(room, Math.max(ofLeader.dataBytes(), WAL_RETENTION_MIN)));
    }

    /// Whether the cluster still has the members and the leader that were checked.
    boolean isStillValidFor(GroupView now) {
        return Objects.equals(now.leaderName(), group.leaderName())
                && now.view().members().keySet().equals(roles.keySet())
                && Objects.equals(now.view().upgrade(), group.view().upgrade());
    }
}
