package io.tamada.citus;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;

/// An in-memory `pg_dist_node` behind the part of JDBC that the coordinator uses. As in Citus,
/// servers can be added and removed only while the primaries of all groups are reachable, and a
/// standby's row can be changed only in the transactional mode of metadata synchronization.
final class CitusDatabaseInMemory implements Citus.Databases {

    private final Set<NodeAddress> lost;
    private final List<String> calls = new CopyOnWriteArrayList<>();
    private final Map<Integer, CountDownLatch> queries = new ConcurrentHashMap<>();
    private volatile NodeTable table;
    private volatile boolean largeMetadata;

    CitusDatabaseInMemory(NodeTable table, Set<NodeAddress> lost) {
        this.table = table;
        this.lost = lost;
    }

    NodeTable table() {
        return table;
    }

    /// The changes that have been attempted and the commits, in order.
    List<String> calls() {
        return calls;
    }

    /// Starts a query on a node. Updates of the node wait until the result is counted down.
    CountDownLatch query(int node) {
        return queries.computeIfAbsent(node, _ -> new CountDownLatch(1));
    }

    synchronized void synced(boolean synced) {
        table = new NodeTable(table.rows(), synced);
    }

    /// Configures the nontransactional mode, and makes the addition of a primary fail without it.
    void holdLargeMetadata() {
        largeMetadata = true;
    }

    @Override
    public Connection open(String database) {
        AtomicBoolean transactional = new AtomicBoolean(!largeMetadata);
        return as(
                Connection.class,
                (_, method, given) ->
                        switch (method.getName()) {
                            case "createStatement" ->
                                    as(
                                            Statement.class,
                                            (_, asked, _) ->
                                                    asked.getName().equals("executeQuery")
                                                            ? rows()
                                                            : null);
                            case "prepareStatement" -> statement((String) given[0], transactional);
                            case "commit" -> calls.add("commit");
                            default -> null;
                        });
    }

    private PreparedStatement statement(String sql, AtomicBoolean transactional) {
        List<Object> values = new ArrayList<>();
        return as(
                PreparedStatement.class,
                (_, method, given) ->
                        switch (method.getName()) {
                            case "setObject" -> values.add(given[1]);
                            case "execute" -> execute(sql, values, transactional);
                            default -> null;
                        });
    }

    private boolean execute(String sql, List<Object> values, AtomicBoolean transactional)
            throws SQLException, InterruptedException {
        if (sql.contains("citus.metadata_sync_mode")) {
            transactional.set((boolean) values.getFirst() || !largeMetadata);
        } else if (sql.contains("citus_update_node")) {
            calls.add("update " + values.get(1));
            queries.getOrDefault((int) values.get(0), new CountDownLatch(0)).await();
            change(
                    new NodeChange.Move((int) values.get(0), address(values, 1)),
                    transactional.get());
        } else if (sql.contains("citus_add_node")) {
            reachPrimaries();
            boolean primary = values.get(3).equals("primary");
            change(
                    new NodeChange.Add((int) values.get(2), address(values, 0), primary),
                    transactional.get());
        } else if (sql.contains("citus_remove_node")) {
            calls.add("remove " + values.get(0));
            reachPrimaries();
            change(new NodeChange.Remove(address(values, 0)), transactional.get());
        }
        return true;
    }

    private static NodeAddress address(List<Object> values, int at) {
        return new NodeAddress((String) values.get(at), (int) values.get(at + 1));
    }

    private synchronized void change(NodeChange change, boolean transactional) throws SQLException {
        boolean primary =
                switch (change) {
                    case NodeChange.Add add -> add.primary();
                    case NodeChange.Move move -> isPrimary(row -> row.node() == move.node());
                    case NodeChange.Remove remove ->
                            isPrimary(row -> row.address().equals(remove.address()));
                };
        if (!primary && !transactional) {
            throw new SQLException(
                    "this operation cannot be completed in nontransactional metadata sync mode");
        }
        if (primary && change instanceof NodeChange.Add && largeMetadata && transactional) {
            throw new SQLException("invalid memory alloc request size");
        }
        table = new NodeTable(NodeTableTest.changed(table, change).rows(), table.synced());
    }

    private boolean isPrimary(Predicate<NodeTable.Row> which) {
        return table.rows().stream().filter(which).anyMatch(NodeTable.Row::primary);
    }

    private void reachPrimaries() throws SQLException {
        for (NodeTable.Row row : table.rows()) {
            if (row.primary() && lost.contains(row.address())) {
                throw new SQLException("connection to " + row.address() + " failed");
            }
        }
    }

    private ResultSet rows() {
        NodeTable seen = table;
        Iterator<NodeTable.Row> rest = seen.rows().iterator();
        List<NodeTable.Row> read = new ArrayList<>();
        return as(
                ResultSet.class,
                (_, method, given) ->
                        switch (method.getName()) {
                            case "next" -> rest.hasNext() && read.add(rest.next());
                            case "getInt" ->
                                    switch ((int) given[0]) {
                                        case 1 -> read.getLast().node();
                                        case 2 -> read.getLast().group();
                                        default -> read.getLast().address().port();
                                    };
                            case "getString" -> read.getLast().address().host();
                            case "getBoolean" ->
                                    (int) given[0] == 5 ? read.getLast().primary() : !seen.synced();
                            default -> null;
                        });
    }

    private static <T> T as(Class<T> type, InvocationHandler answers) {
        return type.cast(
                Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, answers));
    }
}
