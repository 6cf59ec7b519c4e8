package io.tamada.ha.policy.rules.standby;

import io.tamada.ha.model.AlarmCode;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.policy.Rule;
import io.tamada.ha.policy.questions.standby.Upstreams;
import io.tamada.ha.policy.rules.DecisionContext;
import io.tamada.ha.policy.state.StreamMemory;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Rules for a standby that receives no WAL, for any reason: compare timelines again, and bypass a
/// failing `replicatefrom` member.
public final class StandbyWithoutWalRules {

    private static final Duration REPAIR_EVERY = Duration.ofSeconds(10);

    /// How long a `replicatefrom` member that looks healthy but sends no WAL is bypassed.
    private static final Duration BYPASS_DURATION = Duration.ofMinutes(5);

    private StandbyWithoutWalRules() {}

    /// Updates the memory that the subsequent rules use.
    public static void repair(DecisionContext d, ClusterView view, @Nullable MemberName leader) {
        StreamMemory stream = d.memory.standby.stream();
        MemberName preferred = d.seen.me().tags().replicateFrom();
        MemberStatus source =
                preferred == null || preferred.equals(leader) ? null : view.member(preferred);
        Long until = stream.bypassUntilNanos();
        if (until != null
                && (source == null || (isStreaming(source) && d.seen.now() - until >= 0))) {
            d.memory.standby =
                    d.memory.standby.withStream(
                            stream.withBypassUntil(null).withRepairAttempt(d.seen.now()));
            return;
        }
        if (!d.permits(Rule.REWIND)
                || stream.starvedSinceNanos() == null
                || !d.hasElapsed(stream.repairedNanos(), REPAIR_EVERY)) {
            return;
        }
        d.memory.standby = d.memory.standby.withStream(stream.withRepairAttempt(d.seen.now()));
        if (!d.memory.rewind.isUnresolved()) {
            // The source may have failed over behind the same address.
            d.memory.rewind = d.memory.rewind.requireComparison();
        }

        // A member tagged nostream is not bypassed: it reads the archive, and is always behind.
        if (until == null
                && source != null
                && !source.tags().noStream()
                && Upstreams.isRunning(view, leader)) {
            d.because("no WAL received from " + preferred + ": streaming from the leader instead");
            long end = d.seen.now() + (isStreaming(source) ? BYPASS_DURATION.toNanos() : 0);
            d.memory.standby =
                    d.memory.standby.withStream(d.memory.standby.stream().withBypassUntil(end));
        }
    }

    private static boolean isStreaming(MemberStatus member) {
        return member.isRunning()
                && "streaming".equals(member.replicationState())
                && member.alarms().stream()
                        .noneMatch(a -> a.disablesMember() || a.is(AlarmCode.STANDBY_WITHOUT_WAL));
    }
}
