package io.tamada.ha.policy.questions;

import io.tamada.ha.policy.Rule;
import java.util.EnumSet;
import java.util.Set;

/// What maintenance mode permits. The agent then keeps the keys in the DCS, the configuration, the
/// slots and a standby's upstream up to date. It starts, stops or fences PostgreSQL only by the
/// rules listed here: `HaPolicy` replaces any other such decision with a wait.
public final class PausePermissions {

    private static final Set<Rule> PERMITTED =
            EnumSet.of(
                    // These rules carry out operator requests.
                    Rule.RESTART,
                    Rule.REINITIALIZE,
                    Rule.CANCEL_FOR_REINITIALIZE,
                    Rule.HAND_OVER,
                    Rule.PROMOTE,
                    Rule.GO_ON_LEADING,
                    // Before version 13 only a restart changes the upstream.
                    Rule.FOLLOW_BY_RESTART,
                    Rule.FOLLOW_REMOTE_BY_RESTART,
                    // These rules complete work that has already begun.
                    Rule.POST_BOOTSTRAP,
                    Rule.START_STANDBY_LEADER,
                    Rule.BOOTSTRAP_DISCARD,
                    Rule.CRASH_RECOVERY_TOO_SLOW,
                    Rule.COPY_STALLED);

    /// The rules that are also permitted while the server is down only for work that the agent has
    /// begun.
    private static final Set<Rule> UNTIL_STARTED =
            EnumSet.of(
                    Rule.RECOVER_IN_SINGLE_USER_MODE,
                    Rule.REWIND,
                    Rule.CLONE_DIVERGED,
                    Rule.CLONE_AFTER_REWIND_FAILED,
                    Rule.START_STANDBY);

    private PausePermissions() {}

    public static boolean permits(DecisionInput k, Rule rule) {
        return !k.paused()
                || PERMITTED.contains(rule)
                || (k.memory().start().owed() && UNTIL_STARTED.contains(rule));
    }
}
