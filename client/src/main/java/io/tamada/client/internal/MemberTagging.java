package io.tamada.client.internal;

import io.tamada.client.Changed;
import io.tamada.client.ClientException.InvalidRequest;
import io.tamada.client.ClientException.Unavailable;
import io.tamada.client.OperationResult;
import io.tamada.client.Reason;
import io.tamada.client.internal.config.ConfigHistoryReader;
import io.tamada.ha.dcs.DcsEntry;
import io.tamada.ha.dcs.Precondition;
import io.tamada.ha.dcs.WriteResult;
import io.tamada.ha.model.internal.Errors;
import io.tamada.operations.health.HealthFacts;
import io.tamada.operations.plan.internal.TagChange;
import io.tamada.operations.plan.internal.TagRequest;
import io.tamada.operations.protocol.ErrorCode;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Runs a [TagChange] from the client. The client writes to the DCS itself, so the change works
/// even if no member is running.
public final class MemberTagging implements TagChange.Cluster {

    private static final Duration POLL = Duration.ofMillis(250);

    private final ClusterAccess access;
    private final Function<GroupView, OperationResult> switchover;
    private final Set<String> announced = new HashSet<>();
    private @Nullable OperationResult failedSwitchover;

    /// @param switchover switches over from the leader in the view to the best candidate, and waits
    ///   for it
    public MemberTagging(ClusterAccess access, Function<GroupView, OperationResult> switchover) {
        this.access = access;
        this.switchover = switchover;
    }

    public OperationResult run(TagRequest request, Duration timeout) {
        TagChange.Result result;
        try {
            result = new TagChange(request, this).run(access.time(), timeout);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return Results.unknown(Reason.TIMED_OUT, Changed.MAYBE, "The call was interrupted");
        }
        if (failedSwitchover != null) {
            return failedSwitchover;
        }
        ErrorCode error = result.error();
        return Results.after(
                result.changed() ? Changed.YES : Changed.NO,
                error == null
                        ? Results.unchanged(result.message())
                        : Refusal.of(error, result.message()));
    }

    @Override
    public @Nullable HealthFacts read() {
        try {
            return access.survey(access.dcs().read(), _ -> true);
        } catch (Unavailable _) {
            return null;
        }
    }

    @Override
    public TagChange.Result switchover(HealthFacts facts) {
        access.progress().step("Switching over from " + facts.view().leaderName());
        GroupView view = new GroupView(access.dcs().group(), facts.view(), facts.settings(), true);
        OperationResult result;
        try {
            result = switchover.apply(view);
        } catch (InvalidRequest e) {
            result = Results.refused(e);
        } catch (Unavailable e) {
            result = Results.refused(Reason.DCS_UNAVAILABLE, Errors.text(e));
        }
        failedSwitchover = result.isSuccess() ? null : result;
        return new TagChange.Result(
                result.isSuccess() ? null : ErrorCode.FAILED, result.isSuccess(), result.message());
    }

    @Override
    public WriteResult write(DcsEntry entry, Precondition when) {
        new ConfigHistoryReader(access).recordCurrent();
        return access.dcs().write(entry, when);
    }

    @Override
    public boolean pause(String until) {
        if (announced.add(until)) {
            access.progress().step("Waiting until " + until);
        }
        return access.sleeper().sleep(POLL);
    }
}
