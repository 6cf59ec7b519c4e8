package io.tamada.ha.policy.standby;

import io.tamada.ha.model.Alarm;
import io.tamada.ha.model.AlarmCode;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.Problem;
import io.tamada.ha.model.StandbyCluster;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.policy.DecisionContext;
import io.tamada.ha.policy.Memory;
import io.tamada.ha.policy.Observation;
import io.tamada.ha.policy.Rule;
import io.tamada.ha.policy.agent.Waits;
import io.tamada.ha.policy.recovery.RewindState;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Handles a standby that receives no WAL, for any reason: compares timelines again, bypasses a
/// failing `replicatefrom` member and raises an alarm.
public final class StarvedStandby {

    private static final Duration REPAIR_EVERY = Duration.ofSeconds(10);

    /// How long a `replicatefrom` member that looks healthy but sends no WAL is bypassed.
    private static final Duration BYPASS = Duration.ofMinutes(5);

    /// A diverged standby is `streaming` in each attempt, while it receives its last WAL segment
    /// again. That takes 13 s for 16 MB at 10 Mbit/s.
    private static final Duration STREAM_MIN = Duration.ofSeconds(15);

    private StarvedStandby() {}

    static StreamMemory remembered(DecisionContext d) {
        StreamMemory before = d.memory.standby.stream();
        if (!(d.seen.postgres() instanceof LocalPostgres.Standby standby)) {
            return StreamMemory.NONE.bypassing(before.bypassUntilNanos());
        }
        boolean still = standby.position().equals(before.position());
        boolean starved = still && expectsWal(d, standby);
        Long starvedSince = before.starvedSinceNanos();
        StreamMemory.Respite respite = before.respite();
        if (starved && starvedSince != null) {
            return before;
        }
        if (starved && respite != null && !standby.isStreaming()) {
            return before.with(respite.starvedSinceNanos(), null);
        }
        if (still && !starved && standby.isStreaming()) {
            if (starvedSince != null) {
                return before.with(null, new StreamMemory.Respite(starvedSince, d.seen.now()));
            }
            if (respite != null && !d.hasElapsed(respite.beganNanos(), STREAM_MIN)) {
                return before;
            }
        }
        Long since = d.since(null, starved);
        return new StreamMemory(
                standby.position(), since, d.seen.now(), before.bypassUntilNanos(), null);
    }

    private static boolean expectsWal(DecisionContext d, LocalPostgres.Standby standby) {
        ClusterView view = d.seen.viewOrEmpty();
        boolean leads = d.seen.lease() != null;
        boolean hasSource =
                switch (standby.upstream()) {
                    case Upstream.Member _ -> !leads;
                    case Upstream.Remote(StandbyCluster remote) -> remote.host() != null;
                    case null, default -> d.anotherLeads(view);
                };
        boolean behind = d.anotherLeads(view) && view.status().optime().isAfter(standby.position());
        return hasSource
                && !d.seen.me().tags().noStream()
                && !d.seen.health().replayDelayed()
                && (!standby.isStreaming() || behind);
    }

    /// Updates the memory that the subsequent rules use.
    public static void repair(DecisionContext d, ClusterView view, @Nullable MemberName leader) {
        StreamMemory stream = d.memory.standby.stream();
        MemberName preferred = d.seen.me().tags().replicateFrom();
        MemberStatus source =
                preferred == null || preferred.equals(leader) ? null : view.member(preferred);
        Long until = stream.bypassUntilNanos();
        if (until != null
                && (source == null || (isStreaming(source) && d.seen.now() - until >= 0))) {
            StandbyState.repairs(d, stream.bypassing(null).repaired(d.seen.now()));
            return;
        }
        if (!d.permits(Rule.REWIND)
                || stream.starvedSinceNanos() == null
                || !d.hasElapsed(stream.repairedNanos(), REPAIR_EVERY)) {
            return;
        }
        StandbyState.repairs(d, stream.repaired(d.seen.now()));
        if (!d.memory.rewind.isOpen()) {
            // The source may have failed over behind the same address.
            RewindState.suspect(d);
        }

        // A member that reads the archive is always behind.
        if (until == null
                && source != null
                && !source.tags().noStream()
                && Upstreams.isRunning(view, leader)) {
            d.because("no WAL received from " + preferred + ": streaming from the leader instead");
            long end = d.seen.now() + (isStreaming(source) ? BYPASS.toNanos() : 0);
            StandbyState.repairs(d, d.memory.standby.stream().bypassing(end));
        }
    }

    private static boolean isStreaming(MemberStatus member) {
        return member.isRunning()
                && "streaming".equals(member.replicationState())
                && member.alarms().stream().allMatch(a -> a.severity() == Alarm.Severity.WARNING);
    }

    /// Returns the alarm for a standby without WAL; null while WAL arrives or has stopped only
    /// briefly.
    public static @Nullable Problem problem(Observation seen, Memory memory) {
        Long since = memory.standby().stream().starvedSinceNanos();
        if (since == null
                || seen.now() - since < Waits.alarmAfter(seen).toNanos()
                || !(seen.postgres() instanceof LocalPostgres.Standby standby)) {
            return null;
        }
        String source =
                switch (standby.upstream()) {
                    case Upstream.Member(MemberName name, _) -> name.value();
                    case Upstream.Remote(StandbyCluster remote) ->
                            remote.host() == null ? "the source cluster" : remote.host();
                    case null, default -> "the leader";
                };
        String error = seen.health().replicationError();
        String cause =
                error != null
                        ? " (" + error + ")"
                        : standby.isStreaming() ? " (the connection is open but idle)" : "";
        return AlarmCode.STANDBY_WITHOUT_WAL.problem(
                "the standby receives no WAL from " + source + cause,
                "check the PostgreSQL log on this member, and pg_hba.conf, the replication role and the slot on the upstream");
    }
}
