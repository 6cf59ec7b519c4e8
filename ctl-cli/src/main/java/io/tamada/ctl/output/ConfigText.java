package io.tamada.ctl.output;

import io.tamada.client.ConfigCheck;
import io.tamada.client.ConfigRevision;
import io.tamada.ctl.terminal.Colors;
import io.tamada.ha.model.PendingRestart;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Formats the check and the history of the dynamic configuration.
public final class ConfigText {

    private ConfigText() {}

    /// The findings, what needs a restart, and the order of the restarts.
    public static String check(ConfigCheck check, Colors colors) {
        return VerdictText.text(check.findings(), colors) + restarts(check);
    }

    /// What needs a restart, and in which order; empty if nothing does.
    public static String restarts(ConfigCheck check) {
        StringBuilder out = new StringBuilder();
        Map<PendingRestart, List<String>> members = new LinkedHashMap<>();
        check.restarts()
                .forEach((member, restart) ->
                        members.computeIfAbsent(restart, _ -> new ArrayList<>()).add(member));
        members.forEach((restart, names) -> {
            out.append("Needs a restart of ").append(String.join(", ", names)).append(":\n");
            restart.reasons()
                    .forEach((name, change) ->
                            out.append(
                                    "  %s: %s -> %s\n"
                                            .formatted(
                                                    name, change.oldValue(), change.newValue())));
        });
        if (!check.restartOrder().isEmpty()) {
            out.append("Order of 'tamadactl restart --rolling':\n");
        }
        for (int i = 0; i < check.restartOrder().size(); i++) {
            out.append("  %d. %s\n".formatted(i + 1, check.restartOrder().get(i)));
        }
        return out.toString();
    }

    /// Lists the changes, newest first. Each is numbered with the value of `--steps` that undoes
    /// it.
    public static String history(List<ConfigRevision> revisions, ZoneId zone) {
        StringBuilder out = new StringBuilder();
        for (int i = 0; i < revisions.size(); i++) {
            ConfigRevision revision = revisions.get(i);
            String time = TimeText.seconds(revision.time(), zone);
            out.append(
                            i == revisions.size() - 1
                                    ? "No earlier change is known; this configuration was first seen at "
                                            + time
                                    : (i + 1) + ". " + time)
                    .append('\n');
            revision.changes().forEach(line -> out.append("   ").append(line).append('\n'));
        }
        return out.toString();
    }
}
