package io.tamada.client;

/// One step of a rolling restart.
///
/// @param action the action to perform
/// @param member the member name
public record RestartStep(Action action, String member) {

    /// The action of a step.
    public enum Action {
        /// A standby is restarted.
        RESTART_STANDBY,
        /// The leader switches over and restarts as a standby.
        SWITCHOVER,
        /// The leader is restarted in place, because a parameter must be lowered on it first or
        /// there is no switchover candidate.
        RESTART_LEADER
    }

    @Override
    public String toString() {
        return switch (action) {
            case RESTART_STANDBY -> "restart standby " + member;
            case SWITCHOVER -> "switch over from " + member + ", which restarts as a standby";
            case RESTART_LEADER -> "restart leader " + member + " in place";
        };
    }
}
