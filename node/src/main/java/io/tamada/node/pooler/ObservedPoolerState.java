package io.tamada.node.pooler;

import java.net.InetAddress;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The state of one PgBouncer according to its admin console, and how it differs from the wanted
/// one.
///
/// @param paused whether all databases are paused, even if transactions are still running
record ObservedPoolerState(boolean paused, List<Database> databases, List<Server> servers) {

    /// A row of `SHOW DATABASES`.
    record Database(String name, PoolerTarget.Address address, String dbname, boolean paused) {}

    /// A row of `SHOW SERVERS`.
    ///
    /// @param address its host is an IP address, or `unix`
    /// @param closeNeeded whether it was opened before a change of the configuration. Before
    ///   PgBouncer 1.24, any `RELOAD` sets this if TLS to the server is allowed.
    record Server(
            String database, PoolerTarget.Address address, boolean active, boolean closeNeeded) {}

    boolean hasTransactions() {
        return servers.stream().anyMatch(Server::active);
    }

    List<String> pausedDatabases() {
        return databases.stream().filter(Database::paused).map(Database::name).toList();
    }

    /// Returns why new connections do not go to the wanted address; null if they do.
    @Nullable String misdirection(IncludeFile file, PoolerTarget target) {
        PoolerTarget.Address wanted = target.address();
        for (Database database : databases) {
            boolean managed =
                    database.name().equals(IncludeFile.MARKER)
                            || file.databases().containsKey(database.name());
            if (managed && !database.address().equals(wanted)) {
                return "connects to " + database.address() + " instead of " + wanted;
            }
        }
        return databases.stream()
                        .anyMatch(database -> file.isMarkerDbname(database.dbname(), target))
                ? null
                : "has not loaded " + file.path() + ", which names " + wanted;
    }

    /// Whether a database is configured for none of the given addresses.
    boolean hasOtherAddress(String name, List<PoolerTarget.Address> addresses) {
        return databases.stream()
                .anyMatch(database ->
                        database.name().equals(name) && !addresses.contains(database.address()));
    }

    /// Returns the server that the marker in the loaded include file records; null if it records
    /// none.
    @Nullable CachedServerParameters recordedParameters() {
        for (Database database : databases) {
            if (database.name().equals(IncludeFile.MARKER)) {
                Incarnation server = Incarnation.recordedIn(database.dbname());
                return server == null
                        ? null
                        : new CachedServerParameters(database.address(), server);
            }
        }
        return null;
    }

    /// Returns the databases that are configured for the wanted address, but have a transaction on
    /// another server. PgBouncer closes idle connections itself.
    ///
    /// @param isWanted whether an IP address belongs to the wanted host
    List<String> busyOnOtherServer(PoolerTarget.Address wanted, Predicate<InetAddress> isWanted) {
        return databases.stream()
                .filter(database -> database.address().equals(wanted))
                .map(Database::name)
                .filter(name ->
                        servers.stream()
                                .filter(server -> server.database().equals(name))
                                .filter(server -> server.active() && server.closeNeeded())
                                .anyMatch(server -> !isAt(server.address(), wanted, isWanted)))
                .toList();
    }

    private static boolean isAt(
            PoolerTarget.Address server,
            PoolerTarget.Address wanted,
            Predicate<InetAddress> isWanted) {
        return server.port() == wanted.port()
                && !server.host().equals("unix")
                && isWanted.test(InetAddress.ofLiteral(server.host()));
    }
}
