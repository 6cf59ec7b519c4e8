package io.tamada.ctl.command;

import io.tamada.client.ClientException;
import io.tamada.client.ClusterClient;
import io.tamada.client.ClusterSnapshot;
import io.tamada.client.Outcome;
import io.tamada.ctl.output.Table;
import io.tamada.ha.model.TimelineHistory;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(
        name = "history",
        description =
                "Shows the failover and switchover history: where each timeline ended, and the new leader.",
        footer = {"  tamadactl history batman", "  tamadactl history batman -f json"})
final class HistoryCommand extends GroupCommand {

    private static final String NO_TARGET = "no recovery target specified";

    private static final List<Table.Column> COLUMNS =
            List.of(
                    Table.Column.right("TL"),
                    Table.Column.right("LSN"),
                    Table.Column.left("Reason"),
                    Table.Column.left("Timestamp"),
                    Table.Column.left("New Leader"));

    @Mixin private FormatOption output = new FormatOption();

    @Override
    protected Outcome execute() {
        ClusterClient target = ctl.openGroup(cluster, group);
        ClusterSnapshot seen = target.snapshot();
        List<TimelineHistory.Switch> switches =
                Objects.requireNonNullElse(seen.view().history(), TimelineHistory.EMPTY).switches();
        if (output.format.isPretty() && !ctl.asPatronictl() && !switches.isEmpty()) {
            Map<TimelineHistory.Switch, String> kinds = kinds(target, seen);
            switches =
                    switches.stream()
                            .map(s -> withKind(s, kinds.getOrDefault(s, "unknown")))
                            .toList();
        }
        output.print(ctl, new Table(COLUMNS, switches.stream().map(HistoryCommand::row).toList()));
        return Outcome.DONE;
    }

    /// Reads the kind of each leader change from the journals. The history itself needs only the
    /// DCS, so invalid `ctl` settings must not fail the command.
    private static Map<TimelineHistory.Switch, String> kinds(
            ClusterClient target, ClusterSnapshot seen) {
        try {
            // Patroni has no journal.
            return target.explain(
                            seen,
                            seen.members().stream().filter(m -> m.software() != null).toList())
                    .kindsOfChanges();
        } catch (ClientException.InvalidConfiguration _) {
            return Map.of();
        }
    }

    /// Returns the switch with the kind of the change as its reason, because PostgreSQL's own
    /// reason is the same for every promotion.
    private static TimelineHistory.Switch withKind(TimelineHistory.Switch s, String kind) {
        String reason = s.reason().equals(NO_TARGET) ? kind : kind + ", " + s.reason();
        return new TimelineHistory.Switch(s.parent(), s.at(), reason, s.time(), s.newLeader());
    }

    private static List<Object> row(TimelineHistory.Switch s) {
        return List.of(
                s.parent().value(),
                s.at().value(),
                s.reason(),
                Objects.requireNonNullElse(s.time(), ""),
                Objects.requireNonNullElse(s.newLeader(), ""));
    }
}
