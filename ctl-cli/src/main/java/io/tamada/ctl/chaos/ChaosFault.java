package io.tamada.ctl.chaos;

import io.tamada.ctl.CtlError;
import java.util.Arrays;
import java.util.Iterator;
import java.util.Locale;

/// What `chaos` does to a member. All but requests to agents are commands that the member's own
/// PostgreSQL runs for a superuser, as the user that both it and the agent belong to.
enum ChaosFault {
    SWITCHOVER("the leader is asked to hand over", true),
    RESTART("the leader's PostgreSQL is restarted", true),
    KILL_BACKEND("a backend of the leader dies of SIGKILL", true),
    KILL_POSTMASTER("the leader's postmaster dies of SIGKILL", true),
    FREEZE_AGENT("the leader's agent is stopped for two ttl, and goes on", true),
    KILL_AGENT("the leader's agent dies of SIGKILL; somebody has to start it again", false),
    KILL_MEMBER("the leader's agent and postmaster die at once, as when its host is lost", false);

    private final String text;
    private final boolean healsItself;

    ChaosFault(String text, boolean healsItself) {
        this.text = text;
        this.healsItself = healsItself;
    }

    /// As it is typed.
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    String text() {
        return text;
    }

    /// Whether it needs nobody who starts agents.
    boolean healsItself() {
        return healsItself;
    }

    boolean needsAgentProcess() {
        return this == FREEZE_AGENT || this == KILL_AGENT || this == KILL_MEMBER;
    }

    /// For help and completion.
    static final class Candidates implements Iterable<String> {
        @Override
        public Iterator<String> iterator() {
            return Arrays.stream(values()).map(ChaosFault::toString).iterator();
        }
    }

    /// The fault that was typed.
    ///
    /// @throws CtlError for anything else
    static ChaosFault of(String typed) {
        return Arrays.stream(values())
                .filter(f -> f.toString().equals(typed.toLowerCase(Locale.ROOT)))
                .findFirst()
                .orElseThrow(() ->
                        new CtlError(
                                "'%s' is no fault; there are %s"
                                        .formatted(typed, String.join(", ", new Candidates()))));
    }
}
