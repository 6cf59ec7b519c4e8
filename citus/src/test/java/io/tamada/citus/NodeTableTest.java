package io.tamada.citus;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.citus.NodeTable.Row;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/// Checks all small combinations of table and group: the computed changes bring the table to the
/// group's state, and Citus allows each of them.
class NodeTableTest {

    private static final List<NodeAddress> SERVERS =
            List.of(new NodeAddress("a", 1), new NodeAddress("b", 1), new NodeAddress("c", 1));

    private static final int STEPS_MAX = 10;

    @Test
    void every_table_converges_to_the_state_of_the_group() {
        int worlds = 0;
        for (NodeAddress leader : SERVERS) {
            for (Set<NodeAddress> standbys : subsets(SERVERS)) {
                standbys.remove(leader);
                for (NodeTable before : tables()) {
                    NodeTable after = inLine(before, new Group(1, leader, standbys, false));
                    Set<Row> expected = new HashSet<>();
                    standbys.forEach(s -> expected.add(new Row(0, 1, s, false)));
                    expected.add(new Row(0, 1, leader, true));
                    assertThat(after.rows().stream().map(NodeTableTest::unnumbered))
                            .as("%s, led by %s", before, leader)
                            .containsExactlyInAnyOrderElementsOf(expected);
                    assertThat(primary(after))
                            .isEqualTo(primary(before) == 0 ? primary(after) : primary(before));
                    worlds++;
                }
            }
        }
        assertThat(worlds).isGreaterThan(500);
    }

    @Test
    void nothing_is_touched_while_the_primary_changes() {
        assertThat(
                        new NodeTable(List.of(new Row(1, 1, SERVERS.getFirst(), true)), true)
                                .registration(new Group(1, null, Set.of(), false)))
                .isEmpty();
    }

    @Test
    void a_retired_group_loses_all_rows_and_its_primary_first() {
        for (NodeTable before : tables()) {
            Group retired = new Group(1, null, Set.of(), true);
            assertThat(inLine(before, retired).rows()).isEmpty();
            for (NodeChange first : before.registration(retired)) {
                assertThat(primary(changed(before, first))).isZero();
            }
        }
    }

    private static NodeTable inLine(NodeTable table, Group group) {
        NodeTable now = table;
        for (int step = 0; step < STEPS_MAX; step++) {
            List<NodeChange> changes =
                    group.primary() == null ? List.of() : now.promoted(1, group.primary());
            changes = changes.isEmpty() ? now.registration(group) : changes;
            if (changes.isEmpty()) {
                return now;
            }
            for (NodeChange change : changes) {
                now = changed(now, change);
            }
        }
        throw new AssertionError("no end: " + table + " towards " + group);
    }

    /// As Citus does it.
    static NodeTable changed(NodeTable table, NodeChange change) {
        List<Row> rows = new ArrayList<>(table.rows());
        switch (change) {
            case NodeChange.Add(int group, NodeAddress address, boolean primary) ->
                    rows.add(new Row(100 + rows.size(), group, address, primary));
            case NodeChange.Remove(NodeAddress address) ->
                    assertThat(rows.removeIf(r -> r.address().equals(address))).isTrue();
            case NodeChange.Move(int node, NodeAddress to) ->
                    rows.replaceAll(
                            r -> r.node() == node ? new Row(node, r.group(), to, r.primary()) : r);
        }
        assertThat(rows.stream().map(Row::address)).doesNotHaveDuplicates();
        assertThat(rows.stream().filter(Row::primary).map(Row::group)).doesNotHaveDuplicates();
        return new NodeTable(rows, true);
    }

    private static Row unnumbered(Row row) {
        return new Row(0, row.group(), row.address(), row.primary());
    }

    private static int primary(NodeTable table) {
        return table.rows().stream().filter(Row::primary).mapToInt(Row::node).findFirst().orElse(0);
    }

    /// With any primary, in service or on its way down, or none, and any standbys.
    private static List<NodeTable> tables() {
        List<NodeTable> tables = new ArrayList<>();
        for (Set<NodeAddress> standbys : subsets(SERVERS)) {
            List<Row> rows = new ArrayList<>();
            standbys.forEach(s -> rows.add(new Row(rows.size() + 1, 1, s, false)));
            tables.add(new NodeTable(rows, true));
            for (NodeAddress primary : SERVERS) {
                for (NodeAddress address : List.of(primary, primary.parked())) {
                    if (!standbys.contains(primary)) {
                        List<Row> all = new ArrayList<>(rows);
                        all.add(new Row(50, 1, address, true));
                        tables.add(new NodeTable(all, true));
                    }
                }
            }
        }
        return tables;
    }

    private static List<Set<NodeAddress>> subsets(List<NodeAddress> all) {
        List<Set<NodeAddress>> subsets = new ArrayList<>();
        for (int bits = 0; bits < (1 << all.size()); bits++) {
            Set<NodeAddress> subset = new HashSet<>();
            for (int i = 0; i < all.size(); i++) {
                if (((bits >> i) & 1) == 1) {
                    subset.add(all.get(i));
                }
            }
            subsets.add(subset);
        }
        return subsets;
    }
}
