package io.tamada.dcs.kubernetes;

import io.tamada.ha.dcs.LeaseGrant;
import io.tamada.ha.dcs.LeaseRenewal;
import io.tamada.ha.dcs.LeaseRequest;
import io.tamada.ha.dcs.LeaseResult;
import io.tamada.ha.dcs.WriteResult;
import io.tamada.ha.model.Finding;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.Revision;
import io.tamada.ha.reconcile.Reconciler;
import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.TimeSource;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Acquires, renews and releases the leader lease, which is a record in the leader object. Each
/// write is conditional on the object's version, so only one of several concurrent writes succeeds.
final class Leadership {

    /// The lease that this process holds.
    ///
    /// @param untilNanos the earliest time at which other members may take it, measured from the
    ///   start of the request
    private record Held(LeaderRecord record, long untilNanos) {}

    private final KubeObjects objects;
    private final String object;
    private final LeaderClock clock;
    private final TimeSource time;
    private volatile @Nullable Held held;

    /// The member for which this process acquired the lease; null after the release. Unlike the
    /// held lease, it stays set when the lease expires.
    private volatile @Nullable String claimant;

    /// The leader's client addresses; null while this member does not manage them.
    private volatile @Nullable List<?> endpoint;

    private final Reconciler addresses;

    /// @param object the leader object's name
    Leadership(KubeObjects objects, String object, LeaderClock clock, TimeSource time) {
        this.objects = objects;
        this.object = object;
        this.clock = clock;
        this.time = time;
        this.addresses = Routing.reconciler(time);
    }

    private @Nullable Held current() {
        Held now = held;
        return now != null && now.untilNanos() - time.nanos() > 0 ? now : null;
    }

    /// Returns the annotations required if the object is recreated while this member leads. Without
    /// them the lease would appear released.
    Map<String, @Nullable String> annotations() {
        Held now = current();
        return now == null ? Map.of() : now.record().annotations();
    }

    /// Whether this process acquired the lease, but the leader object no longer names its member.
    boolean isLost() {
        String self = claimant;
        KubeObject known = objects.cache().objects().get(object);
        if (self == null || known == null) {
            return false;
        }
        LeaderRecord record = LeaderRecord.of(known);
        return record == null || !record.leader().equals(self);
    }

    /// Records the lease, and routes clients to this member if it already accepts writes.
    private LeaseResult recordGrant(LeaderRecord record, Duration ttl, long askedAt, Deadline by)
            throws InterruptedException {
        Duration given = LeaderRecord.granted(ttl);
        held = new Held(record, askedAt + given.toNanos());
        claimant = record.leader();
        updateAddresses(by);
        return new LeaseResult.Granted(
                new LeaseGrant(
                        MemberName.of(record.leader()),
                        new Revision(record.acquireTime()),
                        record.acquireTime(),
                        given));
    }

    LeaseResult acquire(LeaseRequest request, Deadline by) throws InterruptedException {
        Held before = current();
        if (before != null) {
            LeaseResult again = writeRenewal(before, request.ttl(), by);
            if (!(again instanceof LeaseResult.Refused)) {
                return again;
            }
        }
        long askedAt = time.nanos();
        String self = request.holder().value();
        ObjectEdit.EditFunction editFunction =
                now -> {
                    LeaderRecord leader = clock.current();
                    if (leader != null
                            && !leader.leader().equals(self)
                            && request.mode() == LeaseRequest.Mode.IF_FREE) {
                        return new ObjectEdit.Refuse(
                                "the leader lease is held by " + leader.leader());
                    }
                    LeaderRecord taken = LeaderRecord.taken(self, request.ttl(), time.wall(), now);
                    // Clear another leader's addresses until this member accepts writes. Keep this
                    // member's own, even after lease expiry: it may have stayed primary in failsafe
                    // mode.
                    LeaderRecord last = LeaderRecord.of(now);
                    boolean ours = last != null && last.leader().equals(self);
                    return ObjectEdit.Put.of(taken.annotations(), true)
                            .withEndpointSubsets(ours ? null : emptySubsets());
                };
        return switch (objects.edit(object, editFunction, by)) {
            case ObjectEdit.Result.Done(KubeObject after, _) ->
                    recordGrant(
                            Objects.requireNonNull(LeaderRecord.of(after)),
                            request.ttl(),
                            askedAt,
                            by);
            case ObjectEdit.Result.Refused(String reason) -> new LeaseResult.Refused(reason);
            case ObjectEdit.Result.Denied(String problem) -> new LeaseResult.Refused(problem);
            case ObjectEdit.Result.Unknown(String problem) -> new LeaseResult.Unknown(problem);
        };
    }

    private @Nullable List<?> emptySubsets() {
        return objects.kind().haveAddresses() ? List.of() : null;
    }

    LeaseResult renew(LeaseRenewal renewal, Deadline by) throws InterruptedException {
        Held now = current();
        if (now == null || !now.record().acquireTime().equals(renewal.held().session())) {
            held = null;
            return new LeaseResult.Refused("the leader lease has expired or was replaced");
        }
        return writeRenewal(now, renewal.ttl(), by);
    }

    private LeaseResult writeRenewal(Held before, Duration ttl, Deadline by)
            throws InterruptedException {
        long askedAt = time.nanos();
        LeaderRecord next = before.record().renewed(ttl, time.wall());
        ObjectEdit.EditFunction editFunction =
                now -> {
                    if (now != null && !isOurs(now, before.record())) {
                        return new ObjectEdit.Refuse("the leader lease is " + holder(now));
                    }
                    // Recreate a deleted object: the other members still honor this lease.
                    return ObjectEdit.Put.of(next.annotations(), true);
                };
        return switch (objects.edit(object, editFunction, by)) {
            case ObjectEdit.Result.Done _ -> recordGrant(next, ttl, askedAt, by);
            case ObjectEdit.Result.Refused(String reason) -> {
                held = null;
                yield new LeaseResult.Refused(reason);
            }
            // The lease is not lost until it expires.
            case ObjectEdit.Result.Denied(String problem) -> new LeaseResult.Unknown(problem);
            case ObjectEdit.Result.Unknown(String problem) -> new LeaseResult.Unknown(problem);
        };
    }

    private static boolean isOurs(KubeObject now, LeaderRecord lease) {
        LeaderRecord record = LeaderRecord.of(now);
        return record != null
                && record.leader().equals(lease.leader())
                && record.acquireTime().equals(lease.acquireTime());
    }

    private static String holder(KubeObject now) {
        LeaderRecord record = LeaderRecord.of(now);
        return record == null ? "not held by any member" : "held by " + record.leader();
    }

    /// Routes the leader's clients to this member from now on, if it leads. Null leaves the
    /// addresses unchanged.
    void routeClientsTo(@Nullable List<?> subsets, Deadline by) throws InterruptedException {
        endpoint = subsets;
        updateAddresses(by);
    }

    /// Writes the client addresses unless the object already has them. This is a separate write, so
    /// that an invalid address cannot cost the lease. A failure is retried after the next renewal.
    private void updateAddresses(Deadline by) throws InterruptedException {
        List<?> wanted = endpoint;
        Held now = current();
        if (wanted == null || now == null) {
            addresses.retainOnly(List.of());
            return;
        }
        ObjectEdit.EditFunction editFunction =
                found ->
                        found == null || !isOurs(found, now.record())
                                ? new ObjectEdit.Refuse(
                                        "this member no longer holds the leader lease")
                                : ObjectEdit.Put.of(Map.of(), true).withEndpointSubsets(wanted);
        addresses.reconcile(
                object,
                () -> {
                    KubeObject known = objects.cache().objects().get(object);
                    return known == null || known.subsets().equals(wanted)
                            ? null
                            : "the Endpoints object "
                                    + object
                                    + " does not have the address of this leader";
                },
                () -> objects.edit(object, editFunction, by).error());
    }

    List<Finding> problems() {
        return current() == null ? List.of() : addresses.problems();
    }

    WriteResult release(LeaseGrant grant, Deadline by) throws InterruptedException {
        Held now = held;
        claimant = null;
        if (now == null || !now.record().acquireTime().equals(grant.session())) {
            return new WriteResult.Refused("the leader lease has expired or was replaced");
        }
        held = null;
        endpoint = null;
        addresses.retainOnly(List.of());
        ObjectEdit.EditFunction editFunction =
                found ->
                        found == null || !isOurs(found, now.record())
                                ? new ObjectEdit.Refuse(
                                        "this member no longer holds the leader lease")
                                : ObjectEdit.Put.of(
                                                Collections.singletonMap(LeaderRecord.LEADER, null),
                                                true)
                                        .withEndpointSubsets(emptySubsets());
        return KubernetesStore.toWriteResult(
                objects.edit(object, editFunction, by), _ -> new Revision("gone"));
    }
}
