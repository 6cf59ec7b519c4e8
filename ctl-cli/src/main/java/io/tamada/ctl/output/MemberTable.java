package io.tamada.ctl.output;

import io.tamada.client.ClusterClient;
import io.tamada.client.ClusterSnapshot;
import io.tamada.client.ServerAddress;
import io.tamada.dcs.health.ClusterHealth;
import io.tamada.ha.model.Initialization;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.MemberStatus;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The member table, as shown by `list`, `topology` and the interactive commands.
///
/// @param cluster the cluster's name
/// @param groups one for each Citus group; a single one without Citus
/// @param citus whether the configuration has a Citus section
/// @param group the requested group; null for all
/// @param health the verdict on each group; empty if the table shows only the DCS
public record MemberTable(
        String cluster,
        List<ClusterSnapshot> groups,
        boolean citus,
        @Nullable Integer group,
        ZoneId zone,
        Map<ClusterSnapshot, ClusterHealth> health) {

    private static final long MEGABYTE = 1 << 20;
    private static final int REASON_SHOWN_MAX = 50;
    private static final List<String> EXTENDED =
            List.of("Pending restart", "Pending restart reason", "Scheduled restart", "Tags");

    private static final List<Table.Column> COLUMNS =
            List.of(
                    Table.Column.left("Cluster"),
                    Table.Column.right("Group"),
                    Table.Column.left("Site"),
                    Table.Column.left("Member"),
                    Table.Column.left("Host"),
                    Table.Column.left("Role"),
                    Table.Column.left("State"),
                    Table.Column.right("TL"),
                    Table.Column.right("Receive LSN").asDetail(),
                    new Table.Column("Receive Lag", "Lag", true).asDetail(),
                    Table.Column.right("Replay LSN").asDetail(),
                    new Table.Column("Replay Lag", "Lag", true),
                    Table.Column.left("Pending restart"),
                    Table.Column.left("Pending restart reason"),
                    Table.Column.left("Scheduled restart"),
                    Table.Column.left("Tags"));

    /// Renders the table of all members with borders and its title.
    public String pretty(boolean topology, int width) {
        return OutputFormat.PRETTY.render(
                table(topology, false, true, null), header(), true, width);
    }

    /// @param topology indents each member below the one it replicates from
    /// @param extended includes empty columns
    /// @param pretty shortens values that would make the table too wide
    /// @param site includes only the members of this site; null for all
    public Table table(boolean topology, boolean extended, boolean pretty, @Nullable String site) {
        List<List<Object>> rows = new ArrayList<>();
        boolean ports = portsAreNeeded();
        for (ClusterSnapshot view : groups) {
            for (Topology.Placed placed : topology ? Topology.of(view) : Topology.flat(view)) {
                if (site == null || site.equals(placed.member().site())) {
                    rows.add(row(view, placed, ports, pretty, topology));
                }
            }
            ClusterHealth verdict = health.get(view);
            if (verdict != null && site == null) {
                verdict.missing().forEach(name -> rows.add(missingRow(view, name)));
            }
        }
        Table full = new Table(COLUMNS, rows);
        List<String> dropped = new ArrayList<>();
        if (sites().size() < 2) {
            dropped.add("Site");
        }
        if (!citus || (pretty && group != null)) {
            dropped.add("Group");
        }
        if (!extended) {
            EXTENDED.stream()
                    .filter(t -> full.maps(true).stream().noneMatch(m -> m.containsKey(t)))
                    .forEach(dropped::add);
        }
        if (pretty) {
            dropped.add("Cluster");
        }
        return full.without(dropped);
    }

    /// Returns the sites of the members. The empty string stands for those without one.
    private List<String> sites() {
        return groups.stream()
                .flatMap(g -> g.members().stream())
                .map(m -> Objects.toString(m.site(), ""))
                .distinct()
                .toList();
    }

    private List<Object> row(
            ClusterSnapshot view,
            Topology.Placed placed,
            boolean ports,
            boolean pretty,
            boolean flowTags) {
        MemberStatus m = placed.member();
        ServerAddress address = ServerAddress.of(m.connUrl());
        Positions at = Positions.of(view, m);
        String host = address == null ? "" : ports ? address.toString() : address.host();
        Object tags = m.tags().all().isEmpty() ? "" : m.tags().all();
        return List.of(
                cluster,
                view.group() == null ? "" : view.group(),
                Objects.toString(m.site(), ""),
                placed.shownName(),
                host,
                title(view.role(m)),
                state(view, m),
                m.timeline() == null ? "" : m.timeline().value(),
                at.received,
                at.receiveLag,
                at.replayed,
                at.replayLag,
                m.isRestartPending() ? "*" : "",
                reasons(m, pretty),
                scheduledRestart(m),
                flowTags && !tags.equals("") ? YamlText.flow(tags) : tags);
    }

    private List<Object> missingRow(ClusterSnapshot view, String name) {
        String state = hasReason(view, name, "member_away") ? "drained" : "missing";
        Object number = view.group() == null ? "" : view.group();
        List<Object> row = new ArrayList<>(List.of(cluster, number, "", name, "", "", state));
        row.addAll(Collections.nCopies(COLUMNS.size() - row.size(), ""));
        return row;
    }

    /// Returns `unknown` for a leader that is unreachable although its key says that it is running.
    /// The keys of a failed host remain until they expire.
    private String state(ClusterSnapshot view, MemberStatus member) {
        String name = member.name().value();
        if (hasReason(view, name, "member_away")) {
            return "drained";
        }
        return view.isLeader(member)
                        && member.isRunning()
                        && hasReason(view, name, "member_unreachable")
                ? "unknown"
                : view.state(member);
    }

    private boolean hasReason(ClusterSnapshot view, String member, String code) {
        ClusterHealth verdict = health.get(view);
        return verdict != null
                && verdict.reasons().stream()
                        .anyMatch(r -> member.equals(r.member()) && r.alarm().code().equals(code));
    }

    private boolean portsAreNeeded() {
        Set<String> hosts = new HashSet<>();
        return groups.stream()
                .flatMap(g -> g.members().stream())
                .map(m -> ServerAddress.of(m.connUrl()))
                .filter(Objects::nonNull)
                .anyMatch(a -> a.port() != ServerAddress.POSTGRES_PORT || !hosts.add(a.host()));
    }

    private static String title(String role) {
        return Stream.of(role.split("_", -1))
                .map(word -> word.substring(0, 1).toUpperCase(Locale.ROOT) + word.substring(1))
                .collect(Collectors.joining(" "));
    }

    private static String reasons(MemberStatus member, boolean pretty) {
        List<String> lines = new ArrayList<>();
        member.pendingRestart()
                .reasons()
                .forEach((guc, change) -> {
                    String line = guc + ": " + change.oldValue() + "->" + change.newValue();
                    lines.add(
                            pretty && line.length() > REASON_SHOWN_MAX
                                    ? guc + ": [hidden - too long]"
                                    : line);
                });
        return String.join("\n", lines);
    }

    private String scheduledRestart(MemberStatus member) {
        var restart = member.scheduledRestart();
        if (restart == null) {
            return "";
        }
        String version = restart.filter().belowVersion();
        String at = TimeText.iso(restart.at(), zone);
        return version == null ? at : at + " if version < " + version;
    }

    /// The title in the top border. It names the site if all members are in the same one.
    public String header() {
        List<String> sites = sites();
        boolean oneSite = sites.size() == 1 && !sites.getFirst().isEmpty();
        return (oneSite ? " Site: " + sites.getFirst() + "," : "") + clusterTitle();
    }

    private String clusterTitle() {
        if (citus && group == null) {
            return " Citus cluster: " + cluster + " ";
        }
        String id =
                switch (groups.getFirst().view().initialization()) {
                    case Initialization.Absent _ -> "uninitialized";
                    case Initialization.InProgress _ -> "initializing";
                    case Initialization.Done(var systemId) -> systemId.value();
                    case Initialization.Unreadable(String text) -> text;
                };
        return citus
                ? " Citus cluster: %s (group: %d, %s) ".formatted(cluster, group, id)
                : " Cluster: %s (%s) ".formatted(cluster, id);
    }

    /// A member's WAL positions and lag, formatted for display.
    private record Positions(
            Object received, Object receiveLag, Object replayed, Object replayLag) {

        private static final Positions NONE = new Positions("", "", "", "");

        static Positions of(ClusterSnapshot view, MemberStatus member) {
            if (view.isLeader(member)) {
                return NONE;
            }
            Lsn received = member.received();
            Lsn replayed = member.replayed();
            Lsn only = member.position();
            if (received == null && replayed == null && only != null) {
                boolean streaming = "streaming".equals(member.replicationState());
                received = streaming ? only : null;
                replayed = streaming ? null : only;
            }
            Lsn leader = view.view().status().optime();
            return new Positions(
                    text(received),
                    view.outage().isEmpty() ? lag(leader, received) : "",
                    text(replayed),
                    view.outage().isEmpty() ? lag(leader, replayed) : "");
        }

        private static Object text(@Nullable Lsn lsn) {
            return lsn == null || lsn.isZero() ? "unknown" : lsn.toString();
        }

        private static Object lag(Lsn leader, @Nullable Lsn lsn) {
            if (lsn == null || lsn.isZero()) {
                return "";
            }
            return (long) Math.rint(Math.max(0, leader.minus(lsn)) / (double) MEGABYTE);
        }
    }

    public static MemberTable of(ClusterClient cluster, List<ClusterSnapshot> groups, ZoneId zone) {
        return new MemberTable(
                cluster.scope(), groups, cluster.isCitus(), cluster.group(), zone, Map.of());
    }

    /// Asks the members of each group that exists, and returns this table with the verdicts.
    public MemberTable withHealth(ClusterClient client) {
        Map<ClusterSnapshot, ClusterHealth> verdicts = new HashMap<>();
        groups.stream()
                .filter(ClusterSnapshot::exists)
                .forEach(view -> verdicts.put(view, client.health(view)));
        return new MemberTable(cluster, groups, citus, group, zone, verdicts);
    }
}
