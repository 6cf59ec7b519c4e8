package io.tamada.client;

/// One step of a rolling restart.
///
/// @param action what is done
/// @param member to which member
public record RestartStep(Action action, String member) {

    /// What is done to a member.
    public enum Action {
        /// A standby is restarted.
        RESTART_STANDBY,
        /// The leader hands over, and starts again as a standby.
        SWITCHOVER,
        /// The leader is restarted in place: a parameter is lowered that it must lower first, or no
        /// member can take over.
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
