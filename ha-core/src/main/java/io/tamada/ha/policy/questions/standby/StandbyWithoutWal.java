package io.tamada.ha.policy.questions.standby;

import io.tamada.ha.model.Alarm.Severity;
import io.tamada.ha.model.AlarmCode;
import io.tamada.ha.model.Finding;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.StandbyCluster;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.policy.Memory;
import io.tamada.ha.policy.Observation;
import io.tamada.ha.policy.questions.WaitAlarms;
import org.jspecify.annotations.Nullable;

/// Raises the alarm for a standby that receives no WAL, for any reason.
public final class StandbyWithoutWal {

    private StandbyWithoutWal() {}

    /// Returns the alarm for a standby without WAL; null while WAL arrives or has stopped only
    /// briefly.
    public static @Nullable Finding problem(Observation seen, Memory memory) {
        Long since = memory.standby().stream().starvedSinceNanos();
        if (since == null
                || seen.now() - since < WaitAlarms.alarmAfter(seen).toNanos()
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
        Finding found =
                AlarmCode.STANDBY_WITHOUT_WAL.finding(
                        "the standby receives no WAL from " + source + cause,
                        "check the PostgreSQL log on this member, and pg_hba.conf, the replication role and the slot on the upstream");
        return awaitsUpstream(seen, standby) ? found.as(Severity.NOTE) : found;
    }

    /// Whether the upstream member is stopped or starting. If that is a fault, it has its own
    /// alarm.
    private static boolean awaitsUpstream(Observation seen, LocalPostgres.Standby standby) {
        if (!(standby.upstream() instanceof Upstream.Member(MemberName name, _))) {
            return false;
        }
        MemberStatus upstream = seen.viewOrEmpty().member(name);
        return upstream != null && !upstream.isRunning();
    }
}
