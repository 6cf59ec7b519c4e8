package io.tamada.ha;

import io.tamada.ha.model.Alarm;
import io.tamada.ha.model.ClusterSettings;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.Lineage;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.MemberRole;
import io.tamada.ha.model.MemberSettings;
import io.tamada.ha.model.PendingRestart;
import io.tamada.ha.model.PostgresState;
import io.tamada.ha.model.PromotionObstacle;
import io.tamada.ha.model.ScheduledRestart;
import io.tamada.ha.model.SystemId;
import io.tamada.ha.model.Tags;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Builds an [HaStatus]. Each method sets the component of the same name.
public final class HaStatusBuilder {

    private final String scope;
    private final MemberSettings member;
    private final ClusterSettings settings;
    private Tags tags;
    private @Nullable ClusterView view;
    private long viewAtNanos;
    private @Nullable Instant storeSeenAt;
    private boolean storeReachable;
    private LocalPostgres postgres = new LocalPostgres.NoData("not probed yet");
    private PostgresState state = PostgresState.STOPPED;
    private MemberRole role = MemberRole.UNINITIALIZED;
    private @Nullable SystemId systemId;
    private PendingRestart pendingRestart = PendingRestart.NONE;
    private @Nullable ScheduledRestart scheduledRestart;
    private @Nullable Long leaseExpiryNanos;
    private @Nullable Long leaderRenewedNanos;
    private boolean failsafeActive;
    private boolean watchdogFailed;
    private @Nullable String alarm;
    private @Nullable String generation;
    private @Nullable String task;
    private @Nullable String taskDetail;
    private String rule = "";
    private String decision = "starting";
    private long cycleEndNanos;
    private long nextCycleNanos;
    private Map<String, Long> decisionsByRule = Map.of();
    private TurnTimes turnTimes = TurnTimes.NONE;
    private Lineage lineage = Lineage.UNKNOWN;
    private Set<PromotionObstacle> obstacles = Set.of();
    private List<Alarm> alarms = List.of();

    HaStatusBuilder(String scope, MemberSettings member, ClusterSettings settings) {
        this.scope = scope;
        this.member = member;
        this.settings = settings;
        tags = member.tags();
    }

    public HaStatusBuilder tags(Tags value) {
        tags = value;
        return this;
    }

    public HaStatusBuilder view(@Nullable ClusterView value) {
        view = value;
        return this;
    }

    public HaStatusBuilder viewAtNanos(long value) {
        viewAtNanos = value;
        return this;
    }

    public HaStatusBuilder storeSeenAt(@Nullable Instant value) {
        storeSeenAt = value;
        return this;
    }

    public HaStatusBuilder storeReachable(boolean value) {
        storeReachable = value;
        return this;
    }

    public HaStatusBuilder postgres(LocalPostgres value) {
        postgres = value;
        return this;
    }

    public HaStatusBuilder state(PostgresState value) {
        state = value;
        return this;
    }

    public HaStatusBuilder role(MemberRole value) {
        role = value;
        return this;
    }

    public HaStatusBuilder systemId(@Nullable SystemId value) {
        systemId = value;
        return this;
    }

    public HaStatusBuilder pendingRestart(PendingRestart value) {
        pendingRestart = value;
        return this;
    }

    public HaStatusBuilder scheduledRestart(@Nullable ScheduledRestart value) {
        scheduledRestart = value;
        return this;
    }

    public HaStatusBuilder leaseExpiryNanos(@Nullable Long value) {
        leaseExpiryNanos = value;
        return this;
    }

    public HaStatusBuilder leaderRenewedNanos(@Nullable Long value) {
        leaderRenewedNanos = value;
        return this;
    }

    public HaStatusBuilder failsafeActive(boolean value) {
        failsafeActive = value;
        return this;
    }

    public HaStatusBuilder watchdogFailed(boolean value) {
        watchdogFailed = value;
        return this;
    }

    public HaStatusBuilder alarm(@Nullable String value) {
        alarm = value;
        return this;
    }

    public HaStatusBuilder generation(@Nullable String value) {
        generation = value;
        return this;
    }

    public HaStatusBuilder task(@Nullable String value) {
        task = value;
        return this;
    }

    public HaStatusBuilder taskDetail(@Nullable String value) {
        taskDetail = value;
        return this;
    }

    public HaStatusBuilder rule(String value) {
        rule = value;
        return this;
    }

    public HaStatusBuilder decision(String value) {
        decision = value;
        return this;
    }

    public HaStatusBuilder cycleEndNanos(long value) {
        cycleEndNanos = value;
        return this;
    }

    public HaStatusBuilder nextCycleNanos(long value) {
        nextCycleNanos = value;
        return this;
    }

    public HaStatusBuilder decisionsByRule(Map<String, Long> value) {
        decisionsByRule = value;
        return this;
    }

    public HaStatusBuilder turnTimes(TurnTimes value) {
        turnTimes = value;
        return this;
    }

    public HaStatusBuilder lineage(Lineage value) {
        lineage = value;
        return this;
    }

    public HaStatusBuilder obstacles(Set<PromotionObstacle> value) {
        obstacles = value;
        return this;
    }

    public HaStatusBuilder alarms(List<Alarm> value) {
        alarms = value;
        return this;
    }

    public HaStatus build() {
        return new HaStatus(
                scope,
                member,
                tags,
                settings,
                view,
                viewAtNanos,
                storeSeenAt,
                storeReachable,
                postgres,
                state,
                role,
                systemId,
                pendingRestart,
                scheduledRestart,
                leaseExpiryNanos,
                leaderRenewedNanos,
                failsafeActive,
                watchdogFailed,
                alarm,
                generation,
                task,
                taskDetail,
                rule,
                decision,
                cycleEndNanos,
                nextCycleNanos,
                decisionsByRule,
                turnTimes,
                lineage,
                obstacles,
                alarms);
    }
}
