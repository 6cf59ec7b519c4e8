package io.tamada.client.internal;

import io.tamada.dcs.health.MemberReport;
import io.tamada.dcs.internal.PendingRestartCodec;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.PendingRestart;
import io.tamada.ha.model.PostgresState;
import io.tamada.ha.model.Versioned;
import io.tamada.operations.protocol.LiveDocument;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Follows one member until it has applied the configuration, and its member key shows which
/// changes need a restart.
///
/// A member reports this in `GET /live`. Patroni and earlier releases do not. For them it is
/// inferred from their HA cycles: they apply what one cycle has read from the DCS before they begin
/// the next.
final class ConfigProgress {

    /// The states in which a member is waited for. A server in another state has no pending
    /// restart, and gets the configuration when it starts.
    private static final Set<String> UP =
            Set.of(
                    PostgresState.RUNNING.text(),
                    PostgresState.STARTING.text(),
                    PostgresState.RESTARTING.text());

    private static final Set<String> REJECTIONS =
            Set.of("configuration_rejected", "setting_rejected");

    /// How many different values of `dcs_last_seen` show that the configuration is applied: the DCS
    /// read before the wait, one that has seen the configuration, and that of the next cycle.
    private static final int READS = 3;

    /// Members that do not report the applied configuration get at least `loop_wait` plus this
    /// time, however often they have read the DCS. Patroni also reads the DCS for `GET /cluster`,
    /// and earlier releases try a configuration in the background.
    private static final Duration APPLY_TIME = Duration.ofSeconds(5);

    /// The result of polling a member once.
    sealed interface ConfigPoll {}

    private record MemberUnreachable(String problem) implements ConfigPoll {}

    private record LiveStatus(LiveDocument live, LiveDocument.Config config)
            implements ConfigPoll {}

    /// The status of a member that does not report which configuration it has applied.
    ///
    /// @param config the dynamic configuration that it has read; null if it was not requested or
    ///   not returned
    private record LegacyStatus(MemberReport status, @Nullable ConfigDocument config)
            implements ConfigPoll {}

    private final ClusterAccess access;
    private final Set<Object> reads = new HashSet<>();
    private MemberStatus member;
    private boolean needsConfirmation;
    private boolean ended;
    private @Nullable String doubt;

    /// @param needsConfirmation true to wait until the member confirms the configuration; false to
    ///   wait only if it shows that it has not applied it yet
    ConfigProgress(ClusterAccess access, MemberStatus member, boolean needsConfirmation) {
        this.access = access;
        this.member = member;
        this.needsConfirmation = needsConfirmation;
        ended = !UP.contains(member.state());
    }

    /// Returns the member's key as it was last read.
    MemberStatus member() {
        return member;
    }

    boolean hasEnded() {
        return ended;
    }

    /// Returns why the member is not known to have applied the configuration; null if there is no
    /// such doubt.
    @Nullable String doubt() {
        return ended
                ? doubt
                : "Member %s has not confirmed that it has applied the configuration"
                        .formatted(member.name());
    }

    ConfigPoll poll() {
        RestReply live = access.api().get(member, "live");
        if (!(live instanceof RestReply.Answered)) {
            return new MemberUnreachable(live.details());
        }
        LiveDocument document = live.read(LiveDocument.class);
        if (document != null && document.config() != null) {
            return new LiveStatus(document, document.config());
        }
        MemberReport status = access.api().get(member, "patroni").report();
        return status.problem() != null
                ? new MemberUnreachable(status.problem())
                : new LegacyStatus(
                        status,
                        needsConfirmation ? null : access.api().get(member, "config").config());
    }

    /// Processes one poll of the member.
    ///
    /// @param group the state of the DCS, read after the poll
    /// @param waited the time since the wait began
    void update(ConfigPoll answer, GroupView group, Duration waited) {
        member = Objects.requireNonNullElse(group.view().member(member.name()), member);
        ended =
                !UP.contains(member.state())
                        || switch (answer) {
                            case MemberUnreachable(String problem) -> {
                                doubt =
                                        needsConfirmation
                                                ? "Member %s is unreachable: %s"
                                                        .formatted(member.name(), problem)
                                                : null;
                                yield true;
                            }
                            case LiveStatus(var live, var config) ->
                                    isWaitOver(live, config, group);
                            case LegacyStatus(MemberReport status, ConfigDocument config) ->
                                    isWaitOver(status, config, group, waited);
                        };
        needsConfirmation = true;
    }

    private boolean isWaitOver(LiveDocument live, LiveDocument.Config config, GroupView group) {
        Versioned<ConfigDocument> stored = group.view().config();
        boolean applied =
                config.applied()
                        && (stored == null ? "" : stored.revision().value())
                                .equals(config.revision())
                        && member.pendingRestart().reasons().equals(config.pendingRestartReason());
        if (applied && needsConfirmation) {
            live.alarms().stream()
                    .filter(alarm -> REJECTIONS.contains(alarm.code()))
                    .forEach(alarm ->
                            access.progress().warning(member.name() + ": " + alarm.text()));
        }
        return applied || (!needsConfirmation && !isRunning(live.state()));
    }

    private boolean isWaitOver(
            MemberReport status,
            @Nullable ConfigDocument config,
            GroupView group,
            Duration waited) {
        boolean published =
                status.flag("pending_restart") == member.isRestartPending()
                        && isPublished(status.document().get("pending_restart_reason"));
        Object read = status.document().get("dcs_last_seen");
        if (read != null) {
            reads.add(read);
        }
        if (!needsConfirmation) {
            return !isRunning(status.state())
                    || (published
                            && (config == null || config.equals(group.settings().document())));
        }
        // Old Patroni versions do not report `dcs_last_seen`.
        return published
                && (read == null || reads.size() >= READS)
                && waited.compareTo(group.settings().timings().loopWait().plus(APPLY_TIME)) >= 0;
    }

    /// Whether the member key has the `pending_restart_reason` of a status document.
    private boolean isPublished(@Nullable Object reasons) {
        PendingRestart reported =
                reasons instanceof Map<?, ?> all
                        ? PendingRestartCodec.decode(all, _ -> {})
                        : PendingRestart.NONE;
        return member.pendingRestart().equals(reported);
    }

    private static boolean isRunning(@Nullable String state) {
        return PostgresState.RUNNING.text().equals(state);
    }
}
