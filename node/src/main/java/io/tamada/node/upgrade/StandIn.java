package io.tamada.node.upgrade;

import io.tamada.dcs.upgrade.UpgradeRecord;
import io.tamada.ha.HaNode;
import io.tamada.ha.HaStatus;
import io.tamada.ha.dcs.DcsCapabilities;
import io.tamada.ha.dcs.DcsEntry;
import io.tamada.ha.dcs.DistributedConfigStore;
import io.tamada.ha.dcs.Precondition;
import io.tamada.ha.model.Alarm;
import io.tamada.ha.model.AlarmCode;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.Lineage;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.MemberRole;
import io.tamada.ha.model.MemberSettings;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.PendingRestart;
import io.tamada.ha.model.PostgresState;
import io.tamada.ha.model.Problem;
import io.tamada.ha.model.Tags;
import io.tamada.ha.port.PeerClient;
import io.tamada.ha.time.Deadline;
import io.tamada.rest.ProductVersion;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Speaks for a member that has no engine: in its member key, in the REST API and in failsafe mode.
final class StandIn {

    /// An upgrade or a rollback has stalled.
    static final AlarmCode STALLED = AlarmCode.critical("upgrade_stalled");

    private static final LocalPostgres STOPPED =
            new LocalPostgres.Stopped(null, false, true, false, null);

    /// The longest time between two updates, for the liveness check.
    private static final Duration TURN_MAX = Duration.ofSeconds(10);

    private final MemberParts parts;

    /// What the engine last reported. It holds until the server stops.
    private @Nullable HaStatus serving;

    private volatile HaStatus status;
    private volatile @Nullable UpgradeRecord record;
    private @Nullable MemberStatus published;
    private long keptAtNanos;
    private @Nullable Alarm alarm;

    /// @param last the last status of the engine
    StandIn(MemberParts parts, HaStatus last) {
        this.parts = parts;
        status = last;
        serving = last.postgres().running() == null ? null : last;
        keptAtNanos = parts.time().nanos() - last.settings().timings().ttl().toNanos();
    }

    HaStatus status() {
        return status;
    }

    /// Follows the server and the record.
    void seen(UpgradeFacts facts) {
        UpgradeRecord now = facts.record();
        record = now;
        if (facts.isServerStopped() || now == null || !now.phase().isTentative()) {
            serving = null;
        }
    }

    /// Updates the status.
    ///
    /// @param view null if the DCS is unreachable
    /// @param keepsWal false to make the other members drop this one's slot
    void show(
            @Nullable ClusterView view,
            MemberSettings me,
            @Nullable Long leaseExpiry,
            String activity,
            @Nullable Problem problem,
            boolean keepsWal) {
        HaStatus before = status;
        long now = parts.time().nanos();
        Instant wall = parts.time().wall();
        alarm =
                problem == null
                        ? null
                        : problem.since(
                                alarm != null && alarm.is(problem.code()) ? alarm.since() : wall);
        Map<String, Object> tags = new LinkedHashMap<>(me.tags().all());
        tags.put("nofailover", true);
        tags.put("nostream", !keepsWal || me.tags().noStream());
        status =
                new HaStatus(
                        before.scope(),
                        me,
                        new Tags(tags),
                        parts.server().settings(),
                        view == null ? before.view() : view,
                        view == null ? before.viewAtNanos() : now,
                        view == null ? before.storeSeenAt() : wall,
                        view != null,
                        serving == null ? STOPPED : serving.postgres(),
                        serving == null ? PostgresState.STOPPED : serving.state(),
                        leaseExpiry == null ? MemberRole.REPLICA : MemberRole.PRIMARY,
                        serving == null ? null : serving.systemId(),
                        PendingRestart.NONE,
                        null,
                        leaseExpiry,
                        false,
                        true,
                        alarm == null ? null : alarm.text(),
                        null,
                        "major upgrade",
                        activity,
                        "major_upgrade",
                        "major upgrade: " + activity,
                        now,
                        now + TURN_MAX.toNanos(),
                        before.decisionsByRule(),
                        before.turnTimes(),
                        Lineage.UNKNOWN,
                        Set.of(),
                        alarm == null ? List.of() : List.of(alarm));
    }

    /// Keeps the member key. The others need it for this member's slot and its failsafe consent.
    void publish(ClusterView view, boolean leased, Deadline by) throws InterruptedException {
        HaStatus now = status;
        DistributedConfigStore store = parts.store();
        Duration ttl = now.settings().timings().ttl();
        long nanos = parts.time().nanos();
        if (!leased
                && store.capabilities().expiry() == DcsCapabilities.Expiry.STORE
                && nanos - keptAtNanos >= ttl.dividedBy(4).toNanos()
                && store.keepSession(ttl, by).isApplied()) {
            keptAtNanos = nanos;
        }
        MemberStatus key = key(now);
        if (view.member(key.name()) == null || (serving == null && !key.equals(published))) {
            published =
                    store.write(new DcsEntry.Member(key), Precondition.whatever(), by).isApplied()
                            ? key
                            : null;
        }
    }

    private MemberStatus key(HaStatus now) {
        Map<String, Object> extra = new LinkedHashMap<>();
        extra.put(MemberStatus.SOFTWARE, parts.software());
        extra.put(MemberStatus.PROGRESS, now.decision());
        extra.put(MemberStatus.WAITS_FOR_LEASE, true);
        if (alarm != null) {
            extra.put(MemberStatus.ALARM, alarm.text());
            extra.put(MemberStatus.ALARMS, List.of(alarm.document()));
        }
        MemberSettings me = now.member();
        return MemberStatus.builder(me.name())
                .connUrl(me.connUrl())
                .proxyUrl(me.proxyUrl())
                .apiUrl(me.apiUrl())
                .state(now.state())
                .role(now.role())
                .version(ProductVersion.COMPATIBLE)
                .tags(now.tags().published())
                .paused(now.settings().paused())
                .extra(ConfigDocument.of(extra))
                .build();
    }

    /// A member without an engine remembers no promise. It therefore votes, but consents only where
    /// all members must, so that a majority of votes and a consent always share a member that does
    /// remember.
    HaNode.FailsafeReply failsafe(PeerClient.FailsafePing ping) {
        return ping.majority() ? bound() : vote();
    }

    /// While the cluster changes its version, no server may go on or start without the DCS.
    HaNode.FailsafeReply vote() {
        UpgradeRecord known = record;
        return known != null && known.phase().isUpgraded()
                ? new HaNode.FailsafeReply.Accepted(null)
                : bound();
    }

    private static HaNode.FailsafeReply bound() {
        return new HaNode.FailsafeReply.Bound("this member takes part in a major upgrade");
    }
}
