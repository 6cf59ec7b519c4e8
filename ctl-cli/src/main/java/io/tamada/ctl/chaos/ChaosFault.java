package io.tamada.ctl.chaos;

import io.tamada.client.ClientException;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;

/// The faults that can be injected. Switchover and restart are REST requests. The others are shell
/// commands that the member's PostgreSQL runs for a superuser, as the operating system user that it
/// shares with the agent.
public enum ChaosFault {
    SWITCHOVER("a switchover is requested", true),
    RESTART("the leader's PostgreSQL is restarted", true),
    KILL_BACKEND("a backend of the leader is killed with SIGKILL", true),
    KILL_POSTMASTER("the leader's postmaster is killed with SIGKILL", true),
    FREEZE_AGENT("the leader's agent is suspended for 2 x ttl, then resumed", true),
    KILL_AGENT("the leader's agent is killed with SIGKILL; it must be restarted externally", false),
    KILL_MEMBER(
            "the leader's agent and postmaster are killed together, as in a host failure", false);

    private final String text;
    private final boolean healsItself;

    ChaosFault(String text, boolean healsItself) {
        this.text = text;
        this.healsItself = healsItself;
    }

    /// The name on the command line.
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    public String text() {
        return text;
    }

    /// Whether the cluster recovers without an external restart of the agent.
    public boolean healsItself() {
        return healsItself;
    }

    boolean needsAgentProcess() {
        return this == FREEZE_AGENT || this == KILL_AGENT || this == KILL_MEMBER;
    }

    public static List<String> names() {
        return Arrays.stream(values()).map(ChaosFault::toString).toList();
    }

    /// The values for help and shell completion.
    public static final class Candidates implements Iterable<String> {
        @Override
        public Iterator<String> iterator() {
            return names().iterator();
        }
    }

    /// Parses the name of a fault.
    ///
    /// @throws ClientException if the name is unknown
    public static ChaosFault of(String typed) {
        int index = names().indexOf(typed.toLowerCase(Locale.ROOT));
        if (index < 0) {
            throw new ClientException(
                    "Unknown fault '%s'; valid faults are %s"
                            .formatted(typed, String.join(", ", names())));
        }
        return values()[index];
    }
}
