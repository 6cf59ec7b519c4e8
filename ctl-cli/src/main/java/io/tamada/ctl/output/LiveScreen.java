package io.tamada.ctl.output;

import io.tamada.client.internal.ClusterDcs;
import io.tamada.client.internal.GroupView;
import io.tamada.client.internal.MemberFacts;
import io.tamada.client.internal.Sizes;
import io.tamada.ctl.terminal.Paint;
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

/// What `watch` shows: the table of `list`, the lag of each replica over the last minute, running
/// work, and what changed. It remembers looks; the text follows from them alone.
public final class LiveScreen {

    private static final int SAMPLES_MAX = 60;
    private static final int NEWS_MAX = 12;
    private static final String BARS = "▁▂▃▄▅▆▇█";

    /// From here on a bar is full, unless more was seen: small lags should look small.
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

    /// Takes a look in.
    ///
    /// @return what has changed since the last one, a line each
    public List<String> see(Instant now, GroupView look, List<MemberFacts> facts) {
        at = now;
        view = look;
        members = facts;
        List<String> changes = new ArrayList<>();
        if (trouble != null) {
            trouble = null;
            changes.add("the store answers again");
        }
        Map<String, String> states = states(look);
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
        sample(look, facts);
        return told(changes);
    }

    /// The store did not answer; what was seen last stays on the screen.
    public List<String> lost(Instant now, String problem) {
        at = now;
        boolean isNew = trouble == null;
        trouble = problem;
        return isNew ? told(List.of(problem)) : List.of();
    }

    private List<String> told(List<String> changes) {
        List<String> lines =
                changes.stream().map(c -> Moments.seconds(at, zone) + "  " + c).toList();
        lines.forEach(news::addLast);
        while (news.size() > NEWS_MAX) {
            news.removeFirst();
        }
        return lines;
    }

    private static Map<String, String> states(GroupView view) {
        Map<String, String> states = new TreeMap<>();
        states.put("leader", view.leaderName() == null ? "nobody" : view.leaderName().value());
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

    /// By what the members themselves say, which is fresher than what they published.
    private void sample(GroupView look, List<MemberFacts> facts) {
        Lsn end =
                facts.stream()
                        .filter(f -> look.isLeader(f.member()))
                        .map(MemberFacts::position)
                        .findFirst()
                        .orElse(Lsn.ZERO);
        lags.keySet().retainAll(facts.stream().map(MemberFacts::name).toList());
        for (MemberFacts each : facts) {
            if (look.isLeader(each.member())) {
                lags.remove(each.name());
            } else if (!end.isZero() && !each.position().isZero()) {
                Deque<Long> samples =
                        lags.computeIfAbsent(each.name(), _ -> new ArrayDeque<>(SAMPLES_MAX));
                samples.addLast(Math.max(0, end.minus(each.position())));
                if (samples.size() > SAMPLES_MAX) {
                    samples.removeFirst();
                }
            }
        }
    }

    // ---- the text

    public String text(ClusterDcs cluster, Paint paint) {
        StringBuilder out = new StringBuilder();
        out.append(Moments.seconds(at, zone)).append("  Ctrl-C leaves\n");
        if (trouble != null) {
            out.append(paint.red(trouble)).append('\n');
        }
        GroupView seen = view;
        if (seen != null) {
            MemberTable table = MemberTable.of(cluster, List.of(seen), zone);
            out.append(
                            OutputFormat.PRETTY.render(
                                    table.table(false, false, true), table.header(), true))
                    .append(table.footer());
        }
        if (!lags.isEmpty()) {
            out.append("\nLag, and how it developed\n");
            lags.forEach((name, samples) -> out.append(lag(name, samples)));
        }
        members.stream()
                .filter(m -> m.work() != null)
                .forEach(m ->
                        out.append('\n').append(m.name()).append(" is at work: ").append(m.work()));
        out.append("\nWhat happened\n");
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
