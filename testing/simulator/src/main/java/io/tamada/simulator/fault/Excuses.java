package io.tamada.simulator.fault;

import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Tracks which hosts cannot be expected to act in time because of a current or recent fault.
final class Excuses {

    private static final String ALL = "";

    /// Long enough for scheduled requests to take effect and leases to expire.
    private static final long SETTLE_NANOS = 120_000_000_000L;

    private final Map<String, Long> untilNanos = new HashMap<>();

    private long quietFromNanos;

    boolean isQuiet(long nowNanos) {
        return nowNanos >= quietFromNanos;
    }

    /// @param endNanos when the fault and its aftereffects end
    void note(Fault fault, long endNanos) {
        if (!(fault instanceof Fault.RefuseLogin
                || fault instanceof Fault.ExhaustConnections
                || fault instanceof Fault.Overload
                || fault instanceof Fault.DeleteSocket)) {
            quietFromNanos = Math.max(quietFromNanos, endNanos + SETTLE_NANOS);
        }
        String late = late(fault);
        if (late != null) {
            untilNanos.merge(late, endNanos, Math::max);
        }
    }

    boolean excuse(String machine, long nowNanos) {
        return nowNanos < untilNanos.getOrDefault(machine, 0L)
                || nowNanos < untilNanos.getOrDefault(ALL, 0L);
    }

    /// The host that the fault delays, `ALL` for every host, or null for none.
    private static @Nullable String late(Fault fault) {
        return switch (fault) {
            case Fault.KillAgent(String machine) -> machine;
            case Fault.StopAgent(String machine) -> machine;
            case Fault.RemoveMember(String machine) -> machine;
            case Fault.PowerOff(String machine) -> machine;
            case Fault.RollBackDisk(String machine) -> machine;
            case Fault.OtherStore(String machine) -> machine;
            case Fault.RestoreData(String machine, _) -> machine;
            case Fault.CrashPostgres(String machine) -> machine;
            case Fault.HangPostgres(String machine) -> machine;
            case Fault.SlowPostgres(String machine, _) -> machine;
            case Fault.BlockShutdown(String machine) -> machine;
            case Fault.FreezeAgent(String machine) -> machine;
            case Fault.FreezeMachine(String machine) -> machine;
            case Fault.SlowNetwork _, Fault.LossyNetwork _, Fault.LateAnswers _, Fault.Pause _ ->
                    ALL;
            default -> null;
        };
    }
}
