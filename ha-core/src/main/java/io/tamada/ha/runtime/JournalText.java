package io.tamada.ha.runtime;

import io.tamada.ha.dcs.LeaseResult;
import io.tamada.ha.dcs.WriteResult;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.policy.Observation;
import io.tamada.ha.policy.Outcome;
import io.tamada.ha.policy.StoreAnswer;
import io.tamada.ha.policy.TaskView;
import io.tamada.ha.port.OrderResult;
import org.jspecify.annotations.Nullable;

/// Formats observations and outcomes for the journal.
final class JournalText {

    private JournalText() {}

    static String seen(Observation seen) {
        String lease =
                seen.lease() == null
                        ? "no lease"
                        : "lease expires in "
                                + seen.lease().remainingAt(seen.now()).toMillis()
                                + " ms";
        return store(seen.store())
                + "; "
                + postgres(seen.postgres())
                + "; "
                + lease
                + task(seen.task());
    }

    private static String store(StoreAnswer store) {
        return switch (store) {
            case StoreAnswer.Silent(String problem) -> "DCS unreachable: " + problem;
            case StoreAnswer.Seen(ClusterView view) ->
                    (view.isLeaderless() ? "no leader" : view.leaderName() + " is the leader")
                            + ", members "
                            + view.members().keySet();
        };
    }

    private static String postgres(LocalPostgres postgres) {
        return switch (postgres) {
            case LocalPostgres.Primary p -> "primary at " + p.position() + timeline(p.server());
            case LocalPostgres.Standby s ->
                    "standby at "
                            + s.position()
                            + timeline(s.server())
                            + (s.isStreaming() ? ", streaming" : ", not streaming");
            case LocalPostgres.Stopped s ->
                    (s.crashed() ? "crashed" : "stopped")
                            + (s.control() == null ? "" : ", " + s.control().state().text());
            case LocalPostgres.Starting s -> "starting for " + s.elapsed().toMillis() + " ms";
            case LocalPostgres.Stopping _ -> "stopping";
            case LocalPostgres.Unresponsive u -> "not responding: " + u.problem();
            case LocalPostgres.NoData(String problem) ->
                    problem == null ? "no data" : "data unreadable: " + problem;
        };
    }

    private static String timeline(LocalPostgres.Server server) {
        return server.timeline() == null ? "" : " on timeline " + server.timeline();
    }

    private static String task(TaskView task) {
        return switch (task) {
            case TaskView.Idle() -> "";
            case TaskView.Running(var running, var elapsed, _) ->
                    "; " + running.title() + " for " + elapsed.toMillis() + " ms";
            case TaskView.Ended(var ended, var result) ->
                    "; " + ended.title() + " ended: " + result;
        };
    }

    static String outcome(@Nullable Outcome outcome) {
        return switch (outcome) {
            case null -> "";
            case Outcome.None() -> "";
            case Outcome.OfWrite(WriteResult.Applied _) -> "applied";
            case Outcome.OfWrite(WriteResult.Refused(String reason)) -> "refused: " + reason;
            case Outcome.OfWrite(WriteResult.Unknown(String problem)) -> "unknown: " + problem;
            case Outcome.OfLease(LeaseResult.Granted _) -> "granted";
            case Outcome.OfLease(LeaseResult.Refused(String reason)) -> "refused: " + reason;
            case Outcome.OfLease(LeaseResult.Unknown(String problem)) -> "unknown: " + problem;
            case Outcome.OfOrder(OrderResult.Done()) -> "done";
            case Outcome.OfOrder(OrderResult.NeedsRestart(String why)) -> "needs a restart: " + why;
            case Outcome.OfOrder(OrderResult.Failed(String problem)) -> "failed: " + problem;
            case Outcome.OfGuard(boolean ok) -> ok ? "done" : "failed";
            case Outcome.OfRecords answers -> "responded: " + answers.records().keySet();
            case Outcome.OfUpstream(boolean inService) ->
                    inService ? "in service" : "out of service";
            case Outcome.OfWalEnd wal -> wal.end() == null ? "unknown" : "it ends at " + wal.end();
            case Outcome.OfPartners partners ->
                    partners.absent().isEmpty()
                            ? "none is absent"
                            : "absent: " + String.join(", ", partners.absent());
            case Outcome.OfFence(boolean certain) ->
                    certain ? "PostgreSQL is stopped" : "PostgreSQL may still be running";
        };
    }
}
