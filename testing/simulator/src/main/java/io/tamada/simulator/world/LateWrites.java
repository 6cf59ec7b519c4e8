package io.tamada.simulator.world;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Holds back writes on their way to the DCS, as a stalled proxy or TCP connection does. The sender
/// sees a timeout, and the write is applied much later.
public final class LateWrites {

    /// Stands for whichever key is written next.
    public static final String ANY_KEY = "";

    private static final class Hold {
        private final String machine;
        private final String key;
        private final boolean stallsLink;
        private @Nullable Runnable write;

        Hold(String machine, String key, boolean stallsLink) {
            this.machine = machine;
            this.key = key;
            this.stallsLink = stallsLink;
        }
    }

    private final List<Hold> holds = new ArrayList<>();

    LateWrites() {}

    /// Holds back the host's next write of a key.
    ///
    /// @param stallsLink whether the host's later requests are lost until that write is delivered
    public void hold(String machine, String key, boolean stallsLink) {
        holds.add(new Hold(machine, key, stallsLink));
    }

    /// Whether a write of this host is being held back.
    public boolean holdsWriteOf(String machine) {
        return holds.stream().anyMatch(h -> h.machine.equals(machine) && h.write != null);
    }

    /// Delivers the host's write of this key, if it has sent one.
    public void deliver(String machine, String key) {
        deliver(h -> h.machine.equals(machine) && h.key.equals(key));
    }

    /// Delivers all writes.
    public void deliverAll() {
        deliver(_ -> true);
    }

    private void deliver(Predicate<Hold> which) {
        List<Hold> ended = holds.stream().filter(which).toList();
        holds.removeAll(ended);
        for (Hold hold : ended) {
            if (hold.write != null) {
                hold.write.run();
            }
        }
    }

    /// Runs a request that has crossed the network, unless it is held back or its link has stalled.
    ///
    /// @param key the key that it writes; null for none
    void arrives(String machine, @Nullable String key, Runnable request) {
        for (Hold hold : holds) {
            if (!hold.machine.equals(machine)) {
                continue;
            }
            if (hold.write == null
                    && key != null
                    && (hold.key.equals(key) || hold.key.equals(ANY_KEY))) {
                hold.write = request;
                return;
            }
            if (hold.write != null && hold.stallsLink) {
                return;
            }
        }
        request.run();
    }
}
