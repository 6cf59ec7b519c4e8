package io.tamada.client.internal;

import io.tamada.client.ClientException.InvalidRequest;
import io.tamada.client.ProgressListener;
import io.tamada.client.Reason;
import io.tamada.client.Sleeper;
import io.tamada.dcs.health.ClusterHealth;
import io.tamada.dcs.health.MemberReport;
import io.tamada.ha.dcs.Subscription;
import io.tamada.ha.dcs.WakeUps;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.TimeSource;
import io.tamada.operations.health.HealthFacts;
import io.tamada.operations.plan.Consequence;
import io.tamada.operations.plan.internal.Plan;
import io.tamada.operations.protocol.ErrorCode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The context of an operation: the DCS, the REST API of the members, the clock and the progress
/// listener.
public record ClusterAccess(
        ClusterDcs dcs,
        MemberApi api,
        TimeSource time,
        Sleeper sleeper,
        ProgressListener progress) {

    /// The timeout for a member's status. The members use the same one for each other in an
    /// election.
    private static final Duration REPORT_TIMEOUT = Duration.ofSeconds(2);

    private static final Duration PATCH_TIMEOUT = Duration.ofSeconds(30);
    private static final int PATCHES_MAX = 10;

    public ClusterAccess {
        api = api.within(dcs);
    }

    /// Returns the context of one call, whose timeout starts now.
    ///
    /// @param timeout null for none
    public ClusterAccess limited(@Nullable Duration timeout) {
        CallTimeout limit = new CallTimeout(time, timeout);
        return new ClusterAccess(
                new ClusterDcs(dcs, limit), limit.on(api), time, limit.on(sleeper), progress);
    }

    /// Patches the dynamic configuration through a member. Patroni and earlier releases give up
    /// after any concurrent change, so the request is repeated then.
    RestReply patchConfig(MemberStatus member, Map<String, ? extends @Nullable Object> patch) {
        for (int attempt = 1; ; attempt++) {
            RestReply reply = api.call(member, "PATCH", "config", patch, PATCH_TIMEOUT);
            if (attempt == PATCHES_MAX || Refusal.code(reply) != ErrorCode.CONFLICT) {
                return reply;
            }
        }
    }

    /// @throws InvalidRequest when there is no such member
    public MemberStatus member(GroupView group, String name) {
        List<MemberStatus> all = group.members();
        for (MemberStatus member : all) {
            if (member.name().value().equals(name)) {
                return member;
            }
        }
        throw new InvalidRequest(Reason.NO_SUCH_MEMBER, noSuchMember(name, all));
    }

    String noSuchMember(String name, List<MemberStatus> members) {
        return "%s is not a member of cluster %s; its members are %s"
                .formatted(name, dcs.name(), names(members));
    }

    /// @throws InvalidRequest if no member can have this name
    public static MemberName name(String text) {
        if (text.isBlank() || text.equals(MemberName.RESERVED)) {
            throw new InvalidRequest(
                    Reason.INVALID_REQUEST, "'" + text + "' is not the name of a member");
        }
        return MemberName.of(text);
    }

    public static String names(List<MemberStatus> members) {
        return members.stream().map(m -> m.name().value()).collect(Collectors.joining(", "));
    }

    /// Asks the members for their status, and returns the reports in the same order.
    public List<MemberReport> reports(List<MemberStatus> members) {
        return MemberApi.concurrently(members, member -> api.get(member, "patroni").report());
    }

    MemberReport report(MemberStatus member) {
        return reports(List.of(member)).getFirst();
    }

    /// Asks the members of a group that was just read, and returns its health.
    public ClusterHealth health(GroupView group) {
        return ClusterHealth.of(healthFacts(group), group.fromDcs() ? dcs.voters() : null);
    }

    HealthFacts healthFacts(GroupView group) {
        return HealthFacts.collect(
                dcs.name(), group.view(), group.settings(), group.fromDcs(), this::quickReports);
    }

    /// Collects the facts for a plan, and asks the selected members for their current WAL
    /// positions.
    public HealthFacts survey(GroupView group, Predicate<MemberName> asked) {
        return HealthFacts.fresh(
                dcs.name(),
                group.view(),
                group.settings(),
                group.fromDcs(),
                asked,
                this::quickReports);
    }

    /// Plans an operation on members that may be in different Citus groups. The first refusal is
    /// returned; otherwise the consequences of all groups are combined.
    ///
    /// @param asksMembers whether the members are asked for their current state
    /// @param plan computes the plan for one group from its facts and the names of the chosen
    ///   members in it
    public Plan plan(
            List<MemberStatus> members,
            boolean asksMembers,
            BiFunction<HealthFacts, List<String>, Plan> plan) {
        List<Consequence> consequences = new ArrayList<>();
        for (GroupView group : dcs.readAll()) {
            List<String> names =
                    members.stream()
                            .filter(member -> group.view().member(member.name()) != null)
                            .map(member -> member.name().value())
                            .distinct()
                            .toList();
            if (!names.isEmpty()) {
                Plan one = plan.apply(survey(group, _ -> asksMembers), names);
                if (!(one instanceof Plan.Ready ready)) {
                    return one;
                }
                consequences.addAll(ready.consequences());
            }
        }
        return new Plan.Ready(List.of(), consequences);
    }

    private List<MemberReport> quickReports(List<MemberStatus> members, String path) {
        return api.getAll(members, path, REPORT_TIMEOUT).stream().map(RestReply::report).toList();
    }

    /// Waits until a condition holds. All operations use this method to wait.
    ///
    /// The condition is tested whenever the DCS reports a change, which includes each new state of
    /// a member. It is also tested at the interval, because a notification can be lost, and because
    /// some things are visible only in a member's REST API.
    ///
    /// @return false on timeout or interruption
    public boolean await(
            String what, Duration timeout, Duration interval, BooleanSupplier condition) {
        return await(() -> what, timeout, interval, condition);
    }

    /// @param what describes the wait after each test of the condition
    boolean await(
            Supplier<String> what, Duration timeout, Duration interval, BooleanSupplier condition) {
        Deadline deadline = Deadline.after(time, timeout);
        if (condition.getAsBoolean()) {
            return true;
        }
        // The initial permit causes one more test, in case something changed before the
        // subscription.
        Semaphore changed = new Semaphore(1);
        try (Subscription _ =
                dcs.watch(hint -> {
                    if (hint != WakeUps.Hint.STATUS) {
                        changed.release();
                    }
                })) {
            do {
                progress.waiting(what.get());
                if (deadline.hasPassed() || !sleeper.sleep(interval, changed)) {
                    return false;
                }
                changed.drainPermits();
            } while (!condition.getAsBoolean());
            return true;
        } finally {
            progress.waiting("");
        }
    }
}
