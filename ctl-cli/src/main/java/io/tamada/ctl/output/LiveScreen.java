package io.tamada.ctl.output;

import io.tamada.client.internal.ClusterDcs;
import io.tamada.client.internal.GroupView;
import io.tamada.client.internal.MemberFacts;
import io.tamada.client.internal.Sizes;
import io.tamada.ctl.terminal.Colors;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.MemberStatus;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The screen of `watch`: the member table, the lag of each replica over the last minute, running
/// tasks and recent changes. The text depends only on the samples that were passed in.
public final class LiveScreen {

    private static final int SAMPLES_MAX = 60;
    private static final int NEWS_MAX = 12;
    private static final String BARS = "▁▂▃▄▅▆▇█";

    /// The minimum lag that fills a bar, so that a small lag looks small.
    private static final long FULL_BAR_MIN = 1 << 20;

    private final ZoneId zone;
    private final Map<String, Deque<Long>> lags = new TreeMap<>();
    private final Deque<String> news = new ArrayDeque<>();
    private Map<String, String> before = Map.of();
    private List<MemberFacts> members = List.of();
    private @Nullable GroupView view;
    private @Nullable String trouble;
    private Instant at = Instant.EPOCH;

    public LiveScreen(ZoneId zone) {
        this.zone = zone;
    }

    /// Adds a sample.
    ///
    /// @return one line for each change since the previous sample
    public List<String> see(Instant now, GroupView sample, List<MemberFacts> facts) {
        at = now;
        view = sample;
        members = facts;
        List<String> changes = new ArrayList<>();
        if (trouble != null) {
            trouble = null;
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
        sample(sample, facts);
        return remember(changes);
    }

    /// Records that the DCS is unreachable. The last sample stays on the screen.
    public List<String> lost(Instant now, String problem) {
        at = now;
        boolean isNew = trouble == null;
        trouble = problem;
        return isNew ? remember(List.of(problem)) : List.of();
    }

    private List<String> remember(List<String> changes) {
        List<String> lines =
                changes.stream().map(c -> TimeText.seconds(at, zone) + "  " + c).toList();
        lines.forEach(news::addLast);
        while (news.size() > NEWS_MAX) {
            news.removeFirst();
        }
        return lines;
    }

    private static Map<String, String> states(GroupView view) {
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
    private void sample(GroupView sample, List<MemberFacts> facts) {
        Lsn end =
                facts.stream()
                        .filter(f -> sample.isLeader(f.member()))
                        .map(member -> member.report().position())
                        .findFirst()
                        .orElse(Lsn.ZERO);
        lags.keySet().retainAll(facts.stream().map(MemberFacts::name).toList());
        for (MemberFacts each : facts) {
            if (sample.isLeader(each.member())) {
                lags.remove(each.name());
            } else if (!end.isZero() && !each.report().position().isZero()) {
                Deque<Long> samples =
                        lags.computeIfAbsent(each.name(), _ -> new ArrayDeque<>(SAMPLES_MAX));
                samples.addLast(Math.max(0, end.minus(each.report().position())));
                if (samples.size() > SAMPLES_MAX) {
                    samples.removeFirst();
                }
            }
        }
    }

    // ---- Rendering

    public String text(ClusterDcs cluster, Colors colors, int width) {
        StringBuilder out = new StringBuilder();
        out.append(TimeText.seconds(at, zone)).append("  Press Ctrl-C to exit\n");
        if (trouble != null) {
            out.append(colors.red(trouble)).append('\n');
        }
        GroupView seen = view;
        if (seen != null) {
            MemberTable table = MemberTable.of(cluster, List.of(seen), zone);
            out.append(
                            OutputFormat.PRETTY.render(
                                    table.table(false, false, true), table.header(), true, width))
                    .append(table.footer());
        }
        if (!lags.isEmpty()) {
            out.append("\nReplication lag\n");
            lags.forEach((name, samples) -> out.append(lag(name, samples)));
        }
        members.stream()
                .filter(m -> m.report().work() != null)
                .forEach(m ->
                        out.append('\n')
                                .append(m.name())
                                .append(" is busy: ")
                                .append(m.report().work()));
        out.append("\nRecent changes\n");
        news.forEach(line -> out.append("  ").append(line).append('\n'));
        return out.toString();
    }

    private static String lag(String name, Deque<Long> samples) {
        long full = Math.max(FULL_BAR_MIN, samples.stream().mapToLong(s -> s).max().orElse(0));
        StringBuilder bars = new StringBuilder();
        samples.forEach(s -> bars.append(BARS.charAt((int) (s * (BARS.length() - 1) / full))));
        return "  %-12s %10s  %s%n".formatted(name, Sizes.text(samples.getLast()), bars);
    }
}
