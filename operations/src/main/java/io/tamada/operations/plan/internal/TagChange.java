package io.tamada.operations.plan.internal;

import io.tamada.ha.dcs.DcsEntry;
import io.tamada.ha.dcs.Precondition;
import io.tamada.ha.dcs.WriteResult;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.Revision;
import io.tamada.ha.model.Versioned;
import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.TimeSource;
import io.tamada.operations.health.HealthFacts;
import io.tamada.operations.protocol.ErrorCode;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Carries out a [TagRequest], for the client and for the REST API. Each step follows from the
/// present state, so a change can be repeated at any point.
///
/// The write depends on the revision of the configuration that was planned with. After a concurrent
/// change, the request is planned again.
public final class TagChange {

    /// How long a change waits, unless its caller says otherwise.
    public static final Duration TIMEOUT = Duration.ofMinutes(5);

    /// The operations on the cluster that the caller provides.
    public interface Cluster {
        /// Reads the DCS and asks the members.
        ///
        /// @return null if the DCS does not respond
        @Nullable HealthFacts read() throws InterruptedException;

        /// Switches over from the leader in these facts to the best candidate, and waits for it.
        Result switchover(HealthFacts facts) throws InterruptedException;

        WriteResult write(DcsEntry entry, Precondition when) throws InterruptedException;

        /// Waits briefly before the next attempt.
        ///
        /// @param until completes "Waiting until"
        /// @return false if the caller's time is up
        boolean pause(String until) throws InterruptedException;
    }

    /// @param error null for a success
    /// @param changed whether the leader or the configuration is known to have changed
    public record Result(@Nullable ErrorCode error, boolean changed, String message) {}

    private final TagRequest request;
    private final Cluster cluster;
    private boolean planned;
    private boolean switchedOver;
    private boolean written;
    private @Nullable Revision refusedAt;

    /// What the change waits for; null if it can go on at once.
    private @Nullable String awaited;

    public TagChange(TagRequest request, Cluster cluster) {
        this.request = request;
        this.cluster = cluster;
    }

    public Result run(TimeSource time, Duration timeout) throws InterruptedException {
        Deadline by = Deadline.after(time, timeout);
        while (true) {
            HealthFacts facts = cluster.read();
            if (facts == null && !planned) {
                return result(
                        ErrorCode.DCS_UNAVAILABLE, "The DCS is unreachable; nothing was changed");
            }
            awaited = facts == null ? "the DCS responds" : null;
            Result result = facts == null ? null : step(facts);
            if (result != null) {
                return result;
            }
            if (awaited != null && (by.hasPassed() || !cluster.pause(awaited))) {
                boolean stored = written || (facts != null && request.isStored(facts));
                return result(
                        stored ? ErrorCode.RESULT_UNKNOWN : ErrorCode.NOT_READY,
                        "Timed out waiting until %s. The tags %s; repeat the command to continue"
                                .formatted(awaited, stored ? "are stored" : "were not changed"));
            }
        }
    }

    /// Runs one step. Returns the result if the change has ended, and otherwise null.
    private @Nullable Result step(HealthFacts facts) throws InterruptedException {
        // An invalid request can look as if it were already stored, so check the plan first.
        if (!planned
                && !TagPlan.isDone(request, facts)
                && TagPlan.of(request, facts, null) instanceof Plan.Refused refused) {
            return result(refused.code(), refused.message());
        }
        planned = true;
        boolean leads = request.needsSwitchover(facts);
        if (request.isStored(facts) && !leads) {
            awaited = request.awaitedAfter(facts);
            return awaited == null ? result(null, "Success: " + request.result()) : null;
        }
        if (written && !leads) {
            return result(
                    ErrorCode.CONFLICT,
                    "Someone else has changed the tags of " + request.member() + " meanwhile");
        }
        if (TagPlan.of(request, facts, null) instanceof Plan.Refused refused) {
            // The other standbys need a moment to follow a new leader.
            if (switchedOver && !leads && refused.code() == ErrorCode.INVALID_STATE) {
                awaited = "another standby streams from the new leader";
                return null;
            }
            return result(refused.code(), refused.message());
        }
        if (leads) {
            return switchover(facts);
        }
        awaited = request.awaitedBefore(facts);
        return awaited == null ? write(Objects.requireNonNull(facts.view().config())) : null;
    }

    private @Nullable Result switchover(HealthFacts facts) throws InterruptedException {
        if (switchedOver) {
            return result(ErrorCode.FAILED, request.member() + " leads again after its switchover");
        }
        Result result = cluster.switchover(facts);
        switchedOver = result.error() == null;
        return switchedOver ? null : result;
    }

    private @Nullable Result write(Versioned<ConfigDocument> config) throws InterruptedException {
        switch (cluster.write(
                new DcsEntry.Config(request.appliedTo(config.value())),
                Precondition.at(config.revision()))) {
            case WriteResult.Applied _ -> written = true;
            case WriteResult.Unknown(String problem) -> {
                return result(
                        ErrorCode.RESULT_UNKNOWN,
                        "The DCS did not confirm the change (%s); repeat the command"
                                .formatted(problem));
            }
            case WriteResult.Refused(String reason) -> {
                // If the write is refused twice at the same revision, the cause is not a concurrent
                // change.
                if (config.revision().equals(refusedAt)) {
                    return result(ErrorCode.DCS_REJECTED, "The DCS rejected the tags: " + reason);
                }
                refusedAt = config.revision();
                awaited = "the concurrent changes of the configuration have ended";
            }
        }
        return null;
    }

    private Result result(@Nullable ErrorCode error, String message) {
        boolean changed = switchedOver || written;
        // Once something has changed, report `FAILED`, because the other codes promise that nothing
        // was changed.
        boolean failed = changed && error != null && error != ErrorCode.RESULT_UNKNOWN;
        return new Result(failed ? ErrorCode.FAILED : error, changed, message);
    }
}
