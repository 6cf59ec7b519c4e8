package io.tamada.client.internal;

import io.tamada.client.Changed;
import io.tamada.client.ClientException.InvalidRequest;
import io.tamada.client.ClientException.Unavailable;
import io.tamada.client.OperationResult;
import io.tamada.client.Outcome;
import io.tamada.client.Reason;
import io.tamada.ha.dcs.WriteResult;
import io.tamada.ha.model.ClusterSettings;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.internal.Errors;
import io.tamada.ha.time.Deadline;
import io.tamada.operations.plan.internal.RemovalPlan;
import io.tamada.operations.plan.internal.RemovalPlan.Refuse;
import io.tamada.operations.plan.internal.RemovalPlan.Wait;
import io.tamada.operations.protocol.ErrorCode;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Takes the steps of a [RemovalPlan] until the member is gone.
public final class MemberRemoval {

    private static final Duration POLL = Duration.ofMillis(500);
    private static final Duration ASK_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration RELEASE_TIMEOUT = Duration.ofMinutes(1);

    /// Added to the timeout of the removal. The leader still lists a failed standby until
    /// `wal_sender_timeout` has passed, and this is its default.
    private static final Duration SLACK = Duration.ofMinutes(1);

    private final ClusterAccess access;
    private final MemberName name;
    private final Deadline unreachableDeadline;
    private final SequencedSet<String> announced = new LinkedHashSet<>();
    private final Set<String> removedVoters = new LinkedHashSet<>();
    private @Nullable MemberStatus lastKey;
    private Changed changed = Changed.NO;

    /// The result if the removal ends now.
    private OperationResult result = Results.unchanged("");

    /// @throws InvalidRequest if no member can have this name
    public MemberRemoval(ClusterAccess access, String name) {
        this.access = access;
        this.name = ClusterAccess.name(name);
        unreachableDeadline = Deadline.after(access.time(), StoreServerRemoval.UNREACHABLE_TIMEOUT);
    }

    /// Checks that the removal is possible. Returns a message if the member has already been
    /// removed completely, and otherwise null.
    ///
    /// @throws InvalidRequest if no wait would make the removal possible
    public @Nullable String validate(GroupView view) {
        RemovalPlan plan = observe(view);
        RemovalPlan.Step first = plan.next();
        if (first instanceof RemovalPlan.Finished) {
            return access.noSuchMember(name.value(), view.members()) + advice(plan);
        }
        // The request to the leader is the last step of the removal. Test the credentials now, so
        // that a denial is reported before anything is changed, and before the advice to stop the
        // member. A request without a member name has no effect.
        MemberStatus leader = view.leader();
        if (leader != null && leader.software() != null) {
            RestReply trial = release(leader, "", MemberApi.SHORT);
            if (Refusal.code(trial) == ErrorCode.ACCESS_DENIED) {
                throw new InvalidRequest(Reason.ACCESS_DENIED, failure(leader, trial));
            }
        }
        if (first instanceof Refuse(ErrorCode code, String message)) {
            throw new InvalidRequest(Refusal.reason(code), message);
        }
        return null;
    }

    /// Removes the member. The timeout allows for twice `ttl`, because Consul can take that long to
    /// expire a key.
    public OperationResult run(ClusterSettings settings) {
        Duration timeout =
                settings.timings()
                        .ttl()
                        .plus(settings.timings().loopWait())
                        .multipliedBy(2)
                        .plus(SLACK);
        boolean ended = access.await("Removing " + name, timeout, POLL, this::advance);
        if (!ended && access.dcs().limit().hasPassed()) {
            String step = announced.isEmpty() ? "" : ", waiting until " + announced.getLast();
            return Results.of(
                    changed == Changed.MAYBE ? Outcome.UNKNOWN : Outcome.REFUSED,
                    Reason.TIMED_OUT,
                    changed,
                    "The removal of "
                            + name
                            + " ran out of time"
                            + step
                            + "; repeat it to continue");
        }
        return Results.after(changed, result);
    }

    /// Takes the next step, and returns whether the removal has ended.
    private boolean advance() {
        try {
            return takeStep(observe(access.dcs().read()));
        } catch (Unavailable e) {
            result = Results.refused(Reason.DCS_UNAVAILABLE, Errors.text(e));
        } catch (InvalidRequest e) {
            result = Results.refused(e);
        }
        return false;
    }

    private boolean takeStep(RemovalPlan plan) {
        switch (plan.next()) {
            case Refuse(ErrorCode code, String message) -> {
                result = Results.refused(Refusal.reason(code), message);
                return true;
            }
            case RemovalPlan.Finished() -> {
                result =
                        Results.done(
                                "Success: "
                                        + name
                                        + " was removed, and its replication slots will be dropped"
                                        + advice(plan));
                return true;
            }
            case Wait wait -> waitFor(wait);
            case RemovalPlan.RemoveVoter(String address) -> {
                if (recordWrite(access.dcs().removeStoreServer(address))) {
                    removedVoters.add(address);
                }
            }
            // The key also expires by itself, so the client need not be allowed to delete it.
            case RemovalPlan.DeleteKey(MemberName member) -> {
                if (!recordWrite(access.dcs().deleteMember(member))) {
                    waitFor(plan.keyExpiry());
                }
            }
            case RemovalPlan.ReleaseSlots(MemberStatus leader) -> {
                return releaseSlots(leader);
            }
        }
        return false;
    }

    private void waitFor(Wait wait) {
        if (announced.add(wait.until())) {
            access.progress().step("Waiting until " + wait.until());
        }
        result =
                Results.refused(
                        Refusal.reason(wait.otherwise().code()), wait.otherwise().message());
    }

    /// Records the result of a write.
    ///
    /// @return false if the DCS has refused the write
    private boolean recordWrite(WriteResult write) {
        recordStep(
                switch (write) {
                    case WriteResult.Applied _ -> incompleteResult();
                    case WriteResult.Refused(String reason) -> Results.rejected(reason);
                    case WriteResult.Unknown(String problem) ->
                            Results.unconfirmed("The DCS did not confirm the change: " + problem);
                });
        return !(write instanceof WriteResult.Refused);
    }

    /// Asks the leader to release the member's slots, and returns whether the removal has ended.
    /// The leader's view of the DCS may be older than this client's, so most refusals are retried.
    private boolean releaseSlots(MemberStatus leader) {
        RestReply reply = release(leader, name.value(), RELEASE_TIMEOUT);
        int status = reply.statusOrZero();
        if (status == 404 || status == 409) {
            recordStep(Results.refused(Reason.NOT_READY, failure(leader, reply)));
            return false;
        }
        recordStep(status == 200 ? incompleteResult() : Refusal.of(reply, failure(leader, reply)));
        return !result.reason().isTransient();
    }

    private OperationResult incompleteResult() {
        return Results.unknown(
                Reason.TIMED_OUT,
                Changed.YES,
                "The removal of " + name + " is not complete; repeat it to continue");
    }

    private void recordStep(OperationResult step) {
        result = Results.after(changed, step);
        changed = result.changed();
    }

    private RestReply release(MemberStatus leader, String member, Duration timeout) {
        return access.api()
                .call(leader, "POST", "remove-member", Map.of("member", member), timeout);
    }

    private String failure(MemberStatus leader, RestReply reply) {
        return "Failed: removal of %s by the leader %s (%s)"
                .formatted(name, leader.name(), reply.details());
    }

    private RemovalPlan observe(GroupView view) {
        MemberStatus key = RemovalPlan.key(view.view(), name);
        MemberStatus leader = view.leader();
        if (key != null) {
            lastKey = key;
        }
        boolean embedded = access.dcs().isEmbedded();
        return new RemovalPlan(
                name,
                view.view(),
                view.settings(),
                switch (key == null ? null : status(key)) {
                    case RestReply.Answered _ -> RemovalPlan.Agent.RESPONDS;
                    case RestReply.Unreachable _ -> RemovalPlan.Agent.UNREACHABLE;
                    case null, default -> RemovalPlan.Agent.UNKNOWN;
                },
                leader == null ? null : status(leader).report(),
                embedded ? access.dcs().storeServers() : List.of(),
                embedded ? access.dcs().serverOwners() : Map.of(),
                lastKey,
                unreachableDeadline.hasPassed());
    }

    private RestReply status(MemberStatus member) {
        return access.api().getAll(List.of(member), "patroni", ASK_TIMEOUT).getFirst();
    }

    private String advice(RemovalPlan plan) {
        StringBuilder advice = new StringBuilder();
        for (String voter : removedVoters) {
            advice.append(
                    "\nIts DCS voter was removed too; take %s out of the other members' configuration"
                            .formatted(voter));
        }
        for (String voter : plan.unexplainedVoters()) {
            advice.append(
                    "\nThe DCS voter %s is unreachable, and no member is known to run it. If it is gone for good: tamadactl remove-store-server %s"
                            .formatted(voter, voter));
        }
        return advice.toString();
    }
}
