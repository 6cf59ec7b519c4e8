package io.tamada.ctl.output;

import io.tamada.client.ClusterSnapshot;
import io.tamada.dcs.health.ClusterHealth;
import io.tamada.ha.model.Alarm;
import io.tamada.ha.model.FailoverRequest;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.Versioned;
import java.time.Instant;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;

/// The lines below the member table.
public final class Footer {

    private static final int KEY_WIDTH = 24;

    private Footer() {}

    /// The footer of `patronictl`: maintenance mode and a scheduled switchover.
    public static String plain(MemberTable table) {
        return of(table, _ -> List.of());
    }

    /// The footer from the DCS alone, with the alarms that the members have published there.
    public static String of(MemberTable table) {
        return of(table, view -> afterProgress(view, codedAlarms(view.members())));
    }

    /// The footer with the health verdict of each group for which the table has one.
    public static String withHealth(MemberTable table, Instant now) {
        return of(
                table,
                view -> {
                    ClusterHealth health = table.health().get(view);
                    return afterProgress(
                            view,
                            health == null ? List.of() : health(health, now.atZone(table.zone())));
                });
    }

    /// The lines that `list` and `why` share.
    static List<String> verdict(ClusterHealth health, ZonedDateTime now) {
        List<String> lines = new ArrayList<>(health.describe(now));
        lines.set(0, "Health: " + lines.getFirst());
        return lines;
    }

    /// Whether a reason gets its own line. A pause already has Patroni's "Maintenance mode" line,
    /// and notes are left out while a running operation explains them.
    static boolean isShown(ClusterHealth health, ClusterHealth.Reason reason) {
        return !reason.alarm().code().equals("cluster_paused")
                && !(reason.isNote() && health.activity() != null);
    }

    private static List<String> health(ClusterHealth health, ZonedDateTime now) {
        List<String> lines = verdict(health, now);
        health.causes()
                .forEach((cause, consequences) -> {
                    if (isShown(health, cause)) {
                        lines.add(line(cause) + codes(List.of(cause.alarm())));
                        consequences.forEach(reason -> lines.add(consequence(cause, reason)));
                    }
                });
        return lines;
    }

    /// Formats a consequence below its cause. Its remedy is left out if it has the same code as the
    /// cause.
    private static String consequence(ClusterHealth.Reason cause, ClusterHealth.Reason reason) {
        Alarm alarm = reason.alarm();
        String text = alarm.code().equals(cause.alarm().code()) ? alarm.message() : alarm.text();
        return "  - " + reason.about() + ": " + text + codes(List.of(alarm));
    }

    /// Formats the alarm codes, by which the manual lists the alarms. They come last in a line, so
    /// that a script still finds the member and the message where it expects them.
    private static String codes(List<Alarm> alarms) {
        return alarms.stream()
                .map(alarm -> " [" + alarm.code() + "]")
                .distinct()
                .collect(Collectors.joining());
    }

    static String line(ClusterHealth.Reason reason) {
        return (reason.isNote() ? "Note, " : "ALARM, ")
                + reason.about()
                + ": "
                + reason.alarm().text();
    }

    /// @param last gives the last lines of a group
    private static String of(MemberTable table, Function<ClusterSnapshot, List<String>> last) {
        StringBuilder out = new StringBuilder();
        for (ClusterSnapshot view : table.groups()) {
            List<String> lines = lines(view);
            lines.addAll(last.apply(view));
            if (!lines.isEmpty() && table.citus() && table.group() == null) {
                out.append("Citus group: ").append(view.group()).append('\n');
            }
            lines.forEach(l -> out.append(' ').append(l).append('\n'));
        }
        return out.toString();
    }

    private static List<String> lines(ClusterSnapshot view) {
        List<String> lines = new ArrayList<>();
        if (view.settings().paused()) {
            lines.add("Maintenance mode: on");
        }
        Versioned<FailoverRequest> asked = view.view().failover();
        if (asked != null
                && asked.value() instanceof FailoverRequest.Switchover(var from, var to, var at, _)
                && at != null) {
            lines.add("Switchover scheduled at: " + at.text());
            lines.add(aligned("from:") + " " + from);
            if (to != null) {
                String site = asked.value().site();
                lines.add(aligned("to:") + " " + (site == null ? to : "site " + site));
            }
        }
        return lines;
    }

    private static List<String> afterProgress(ClusterSnapshot view, List<String> last) {
        List<String> lines = new ArrayList<>();
        for (MemberStatus m : view.members()) {
            if (m.progress() != null) {
                lines.add(m.name() + ", " + m.state() + ": " + m.progress());
            }
        }
        lines.addAll(last);

        return lines;
    }

    /// One line for each member that has an alarm.
    public static List<String> alarms(Collection<MemberStatus> members) {
        return members.stream().filter(m -> m.alarm() != null).map(Footer::line).toList();
    }

    private static List<String> codedAlarms(Collection<MemberStatus> members) {
        return members.stream()
                .filter(m -> m.alarm() != null)
                .map(m -> line(m) + codes(m.alarms()))
                .toList();
    }

    private static String line(MemberStatus member) {
        return "ALARM, " + member.name() + ": " + member.alarm();
    }

    private static String aligned(String key) {
        return " ".repeat(KEY_WIDTH - key.length()) + key;
    }
}
