package io.tamada.tools.chaos;

import io.tamada.ctl.chaos.ChaosEvidence;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;

/// The faults, round results and violations of a run, in chronological order.
public final class Chronicle {

    private final long startNanos = System.nanoTime();
    private final List<Entry> faults = new CopyOnWriteArrayList<>();
    private final List<Round> rounds = new ArrayList<>();
    private final List<String> violations = new CopyOnWriteArrayList<>();
    private final Map<String, Integer> remedies = new TreeMap<>();
    private final List<ChaosEvidence.Overlap> overlaps = new ArrayList<>();
    private final Map<String, List<Duration>> gaps = new TreeMap<>();
    private final Map<Long, Loss> lost = new HashMap<>();

    /// @param written the time from the end of the last fault until writes resumed
    /// @param converged the further time until all standbys streamed
    record Round(Duration written, Duration converged) {}

    /// A fault with its start and end times.
    static final class Entry {
        private final String what;
        private final String victim;
        private final long fromNanos;
        private long toNanos;

        private Entry(String what, String victim, long nanos) {
            this.what = what;
            this.victim = victim;
            this.fromNanos = nanos;
            this.toNanos = nanos;
        }

        String what() {
            return what;
        }

        String victim() {
            return victim;
        }

        long fromNanos() {
            return fromNanos;
        }

        long toNanos() {
            return toNanos;
        }

        void end(long nanos) {
            toNanos = nanos;
        }
    }

    Entry fault(String what, String victim) {
        Entry entry = new Entry(what, victim, System.nanoTime());
        faults.add(entry);
        return entry;
    }

    void round(Duration written, Duration converged) {
        rounds.add(new Round(written, converged));
    }

    /// Records the write gap after the loss of a host.
    void loss(boolean ofPrimary, Duration gap) {
        gaps.computeIfAbsent(ofPrimary ? "the primary" : "a standby", _ -> new ArrayList<>()).add(gap);
    }

    /// The write gaps, by the role of the lost host.
    Map<String, List<Duration>> gaps() {
        return gaps;
    }

    void violated(String what) {
        violations.add(what);
    }

    /// Formats a clock reading as seconds since the start of the run.
    String seconds(long nanos) {
        return "%.1f".formatted((nanos - startNanos) / 1e9);
    }

    long startNanos() {
        return startNanos;
    }

    List<Entry> faults() {
        return List.copyOf(faults);
    }

    List<Round> rounds() {
        return List.copyOf(rounds);
    }

    List<String> violations() {
        return List.copyOf(violations);
    }

    /// Counts an alarm on which the operator had to act.
    void remedy(String code) {
        remedies.merge(code, 1, Integer::sum);
    }

    Map<String, Integer> remedies() {
        return remedies;
    }

    /// The split-brains, to which the checks add.
    public List<ChaosEvidence.Overlap> overlaps() {
        return overlaps;
    }

    /// The acknowledged rows that were lost, by their IDs, to which the checks add.
    public Map<Long, Loss> lost() {
        return lost;
    }
}
