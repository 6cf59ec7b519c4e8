package io.tamada.ha.policy.questions;

import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.PeerAnswer;
import io.tamada.ha.model.Tags;
import io.tamada.ha.policy.Memory;
import io.tamada.ha.policy.Observation;
import io.tamada.ha.policy.Outcome;
import io.tamada.ha.policy.Rule;
import io.tamada.ha.policy.StoreAnswer;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// The read-only input of the functions in this package: the observation, and the memory with the
/// changes that the rules have made so far.
public interface DecisionInput {

    Observation seen();

    /// Returns the current memory. Unlike [Observation#memory], it includes the changes made during
    /// this decision.
    Memory memory();

    default MemberName me() {
        return seen().name();
    }

    default boolean paused() {
        return seen().paused();
    }

    default boolean anotherMemberLeads(ClusterView view) {
        return seen().anotherMemberLeads(view);
    }

    default boolean standbyCluster() {
        return seen().standbyCluster();
    }

    default Duration ttl() {
        return seen().ttl();
    }

    default Duration retryTimeout() {
        return seen().retryTimeout();
    }

    default Duration loopWait() {
        return seen().loopWait();
    }

    default boolean hasElapsed(long sinceNanos, Duration ago) {
        return seen().hasElapsed(sinceNanos, ago);
    }

    default boolean hasLasted(@Nullable Long sinceNanos, Duration atLeast) {
        return seen().hasLasted(sinceNanos, atLeast);
    }

    default boolean wasApplied(Rule rule) {
        return seen().wasApplied(rule);
    }

    default @Nullable Outcome outcome(Rule rule) {
        return seen().outcome(rule);
    }

    default boolean hasNotFired(Rule rule) {
        return seen().hasNotFired(rule);
    }

    /// Returns the effective tags.
    default Tags tags() {
        return memory().standby().stream().effectiveTags(seen().me().tags());
    }

    /// Returns the unfiltered DCS state, including keys that an election may ignore.
    default ClusterView storedView() {
        return ((StoreAnswer.Seen) seen().store()).view();
    }

    /// Whether the cluster has had no leader for this long.
    default boolean raceHasLasted(Duration atLeast) {
        return hasLasted(memory().election().sinceNanos(), atLeast);
    }

    default @Nullable PeerAnswer answerOf(MemberName peer) {
        PeerAnswer answer = seen().evidence().peers().get(peer);
        return answer == null && memory().cluster().timedOutBeforeLeaseExpiry(seen(), peer)
                ? new PeerAnswer.Silent("it did not respond just before its lease expired")
                : answer;
    }

    /// Returns the start timeout: that of a restart request, or the configured one. A
    /// `primary_start_timeout` of 0 applies only to crashes, because every start takes time.
    default Duration startTimeout() {
        Duration requested = memory().start().timeout();
        Duration configured = seen().settings().primaryStartTimeout();
        if (requested != null) {
            return requested;
        }
        return configured.isZero() ? Duration.ofMinutes(5) : configured;
    }
}
