package io.tamada.ctl.output;

import io.tamada.client.ClusterClient;
import io.tamada.client.ClusterSnapshot;
import io.tamada.ctl.terminal.Colors;
import io.tamada.dcs.health.MemberReport;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.MemberStatus;
import io.tamada.io.file.Sizes;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The screen of `watch`: the member table, the lag of each replica over the last minute, running
/// tasks and recent changes. The text depends only on the samples that were passed in.
public final class LiveScreen {

    private static final int SAMPLES_MAX = 60;
    private static final int RECENT_CHANGES_MAX = 12;
    private static final String BARS = "▁▂▃▄▅▆▇█";

    /// The minimum lag that fills a bar, so that a small lag looks small.
    private static final long FULL_BAR_MIN = 1 << 20;

    private final ZoneId zone;
    private final Map<String, Deque<Long>> lags = new TreeMap<>();
    private final Deque<String> recentChanges = new ArrayDeque<>();
    private Map<String, String> before = Map.of();
    private Map<MemberStatus, MemberReport> members = Map.of();
    private @Nullable ClusterSnapshot view;
    private @Nullable String dcsError;
    private Instant at = Instant.EPOCH;

    public LiveScreen(ZoneId zone) {
        this.zone = zone;
    }

    /// Adds a sample.
    ///
    /// @param reports in the order of the sample's members
    /// @return one line for each change since the previous sample
    public List<String> addSample(Instant now, ClusterSnapshot sample, List<MemberReport> reports) {
        at = now;
        view = sample;
        members = new LinkedHashMap<>();
        for (int i = 0; i < reports.size(); i++) {
            members.put(sample.members().get(i), reports.get(i));
        }
        List<String> changes = new ArrayList<>();
        if (dcsError != null) {
            dcsError = null;
            changes.add("the DCS is reachable again");
        }
        Map<String, String> states = states(sample);
        states.forEach((what, is) -> {
            String was = before.get(what);
            if (!is.equals(was)) {
                changes.add(was == null ? what + ": " + is : what + ": " + was + " -> " + is);
            }
        });
        before.forEach((what, was) -> {
            if (!states.containsKey(what)) {
                changes.add(what + ": " + was + " -> gone");
            }
        });
        before = states;
        recordLags(sample);
        return remember(changes);
    }

    /// Records that the DCS is unreachable. The last sample stays on the screen.
    public List<String> recordOutage(Instant now, String problem) {
        at = now;
        boolean isNew = dcsError == null;
        dcsError = problem;
        return isNew ? remember(List.of(problem)) : List.of();
    }

    private List<String> remember(List<String> changes) {
        List<String> lines =
                changes.stream().map(c -> TimeText.seconds(at, zone) + "  " + c).toList();
        lines.forEach(recentChanges::addLast);
        while (recentChanges.size() > RECENT_CHANGES_MAX) {
            recentChanges.removeFirst();
        }
        return lines;
    }

    private static Map<String, String> states(ClusterSnapshot view) {
        Map<String, String> states = new TreeMap<>();
        states.put("leader", view.leaderName() == null ? "none" : view.leaderName().value());
        if (view.settings().paused()) {
            states.put("maintenance mode", "on");
        }
        for (MemberStatus m : view.members()) {
            states.put(
                    m.name().value(),
                    "%s, %s, timeline %s"
                            .formatted(
                                    view.role(m).replace('_', ' '),
                                    view.state(m),
                                    Objects.toString(m.timeline(), "unknown")));
        }
        return states;
    }

    /// Uses the positions from the REST API, which are more recent than those in the DCS.
    private void recordLags(ClusterSnapshot sample) {
        MemberReport leader = members.get(sample.leader());
        Lsn end = leader == null ? Lsn.ZERO : leader.position();
        lags.keySet().retainAll(sample.members().stream().map(m -> m.name().value()).toList());
        members.forEach((member, report) -> {
            if (sample.isLeader(member)) {
                lags.remove(member.name().value());
            } else if (!end.isZero() && !report.position().isZero()) {
                Deque<Long> samples =
                        lags.computeIfAbsent(
                                member.name().value(), _ -> new ArrayDeque<>(SAMPLES_MAX));
                samples.addLast(Math.max(0, end.minus(report.position())));
                if (samples.size() > SAMPLES_MAX) {
                    samples.removeFirst();
                }
            }
        });
    }

    // ---- Rendering

    public String text(ClusterClient cluster, Colors colors, int width) {
        StringBuilder out = new StringBuilder();
        out.append(TimeText.seconds(at, zone)).append("  Press Ctrl-C to exit\n");
        if (dcsError != null) {
            out.append(colors.red(dcsError)).append('\n');
        }
        if (view != null) {
            MemberTable table = MemberTable.of(cluster, List.of(view), zone);
            out.append(table.pretty(false, width)).append(Footer.of(table));
        }
        if (!lags.isEmpty()) {
            out.append("\nReplication lag\n");
            lags.forEach((name, samples) -> out.append(lag(name, samples)));
        }
        members.forEach((member, report) -> {
            if (report.work() != null) {
                out.append('\n').append(member.name()).append(" is busy: ").append(report.work());
            }
        });
        out.append("\nRecent changes\n");
        recentChanges.forEach(line -> out.append("  ").append(line).append('\n'));
        return out.toString();
    }

    private static String lag(String name, Deque<Long> samples) {
        long full = Math.max(FULL_BAR_MIN, samples.stream().mapToLong(s -> s).max().orElse(0));
        StringBuilder bars = new StringBuilder();
        samples.forEach(s -> bars.append(BARS.charAt((int) (s * (BARS.length() - 1) / full))));
        return "  %-12s %10s  %s%n".formatted(name, Sizes.text(samples.getLast()), bars);
    }
}
