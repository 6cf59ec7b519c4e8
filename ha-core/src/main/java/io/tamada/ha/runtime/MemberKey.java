package io.tamada.ha.runtime;

import io.tamada.ha.HaStatus;
import io.tamada.ha.dcs.HeldLease;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.PromotionObstacle;
import io.tamada.ha.model.internal.MemberExtras;
import io.tamada.ha.model.internal.MemberTags;
import io.tamada.ha.policy.Memory;
import io.tamada.ha.policy.Observation;
import io.tamada.ha.policy.TaskView;
import io.tamada.ha.policy.questions.recovery.LocalProblems;
import io.tamada.ha.policy.state.BootstrapState;
import io.tamada.ha.policy.state.Heartbeat;
import io.tamada.ha.policy.state.SteppingDown;
import io.tamada.ha.port.PostgresTask;
import org.jspecify.annotations.Nullable;

/// Builds this member's key from its status. Used only by the engine thread.
final class MemberKey {

    /// The Patroni version published to a mixed cluster. Patroni members use it to select
    /// compatibility behavior.
    private static final String COMPATIBLE_VERSION = "4.1.4";

    private final TaskSlot tasks;
    private final String software;
    private @Nullable HeldLease lastLease;

    MemberKey(TaskSlot tasks, String software) {
        this.tasks = tasks;
        this.software = software;
    }

    MemberStatus of(HaStatus now, Observation seen, Memory memory) {
        MemberStatus.Builder b =
                MemberStatus.builder(seen.me().name())
                        .connUrl(seen.me().connUrl())
                        .proxyUrl(seen.me().proxyUrl())
                        .apiUrl(seen.me().apiUrl())
                        .state(now.state())
                        .role(now.role())
                        .version(COMPATIBLE_VERSION)
                        .tags(now.tags().published())
                        .pendingRestart(now.pendingRestart())
                        .scheduledRestart(now.scheduledRestart())
                        .paused(seen.settings().paused())
                        .extra(extras(now, seen, memory));
        switch (now.postgres()) {
            case LocalPostgres.Primary p ->
                    b.position(p.position())
                            .timeline(p.server().timeline())
                            .checkpointAfterPromote(p.checkpointed() ? null : Boolean.FALSE);
            case LocalPostgres.Standby s ->
                    b.position(s.position())
                            .received(known(s.received()))
                            .replayed(known(s.replayed()))
                            .replicationState(s.replicationState())
                            .timeline(s.server().timeline());
            case LocalPostgres.NoData _,
                    LocalPostgres.Stopped _,
                    LocalPostgres.Starting _,
                    LocalPostgres.Stopping _,
                    LocalPostgres.Unresponsive _ -> {
                // No positions are known.
            }
        }
        return b.build();
    }

    /// Returns the fields that Patroni does not publish.
    private MemberExtras extras(HaStatus now, Observation seen, Memory memory) {
        boolean aboutToRun =
                now.postgres().running() == null
                        && LocalProblems.of(seen, memory).isEmpty()
                        && !now.watchdogFailed();
        // The others wait for this member until it has data again, even if a copy fails.
        boolean replacesData =
                memory.standby().clonedForWalNanos() != null
                        && (now.postgres() instanceof LocalPostgres.NoData
                                || tasks.view()
                                        instanceof
                                        TaskView.Running(PostgresTask.Reinitialize _, _, _));
        MemberExtras.Builder own =
                MemberExtras.builder()
                        .software(software)
                        .memberTags(
                                ConfigDocument.of(
                                        MemberTags.of(
                                                seen.settings().document(), seen.me().name())))
                        .site(seen.site())
                        .alarm(now.alarm())
                        .alarms(now.alarms())
                        .location(seen.data().location())
                        .obstacles(
                                now.obstacles().stream()
                                        .sorted()
                                        .map(PromotionObstacle::code)
                                        .toList())
                        .lineage(now.lineage())
                        .dataTimeline(aboutToRun ? now.postgres().timeline() : null)
                        .claimsRestart(memory.requests().restartTurn() != null)
                        .restores(BootstrapState.publishesRestore(seen))
                        .waitsForLease(Heartbeat.isPublished(seen))
                        .lacksWal(seen.missingWal() != null || replacesData);
        HeldLease lease = Heartbeat.isPublished(seen) ? leaseToPublish(seen, memory) : null;
        if (lease != null) {
            own.leaseRenewal(Long.toHexString(lease.expiryNanos())).leaseTtl(lease.grant().ttl());
        }
        if (now.taskDetail() != null) {
            own.progress(
                    (seen.upgrade().suspendsFailover() ? "major upgrade: " : "")
                            + now.taskDetail());
        } else if (now.postgres() instanceof LocalPostgres.Standby s && s.replayPaused()) {
            own.progress("WAL replay is paused; pg_wal_replay_resume() resumes it");
        }
        return own.build();
    }

    /// Returns the lease to publish. A lost lease is still published until the server has stopped,
    /// but a released lease is not.
    private @Nullable HeldLease leaseToPublish(Observation seen, Memory memory) {
        SteppingDown down = memory.steppingDown();
        boolean over =
                !seen.postgres().mayAcceptWrites()
                        || (down != null && down.releasedAtNanos() != null);
        lastLease = seen.lease() != null || over ? seen.lease() : lastLease;
        return lastLease;
    }

    private static @Nullable Lsn known(Lsn position) {
        return position.isZero() ? null : position;
    }
}
