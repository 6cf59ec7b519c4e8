package io.tamada.ha.dcs;

import io.tamada.ha.model.MemberName;
import io.tamada.ha.time.Deadline;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// Lists and removes the servers of a DCS that is embedded in the members.
///
/// A permanently failed server still counts toward the quorum: if one of three is lost, the next
/// failure loses the majority. A new server joins when it starts, but an old one must be removed
/// explicitly.
public interface StoreServers {

    /// Lists the voting servers and whether each is reachable. A membership change in progress is
    /// shown as complete, although a failure can still undo it.
    Listing list(Deadline by) throws InterruptedException;

    /// Removes a server from the voters. Removing a server that is not a voter succeeds.
    ///
    /// A reachable server is refused and must be stopped first. A removed server rejoins if it is
    /// started again.
    WriteResult remove(String address, Deadline by) throws InterruptedException;

    /// Returns the addresses of the other configured servers that may have data of this cluster.
    /// These are the servers that do not respond, and those whose member has or is restoring the
    /// data and is not in `present`. No empty cluster is created while there is such a server.
    default List<String> absent(Set<MemberName> present, Deadline by) throws InterruptedException {
        return List.of();
    }

    /// Returns the name of the member that last ran each server, by the server's address. The name
    /// is empty for a member of another cluster, and a server that no member has claimed is left
    /// out.
    ///
    /// @return empty if the DCS did not respond
    default Optional<Map<String, String>> owners(Deadline by) throws InterruptedException {
        return Optional.of(Map.of());
    }

    /// A voting server.
    ///
    /// @param address its advertised address
    /// @param leads whether it is the leader of the DCS
    /// @param heard whether it has recently responded to the leader
    record Server(String address, boolean leads, boolean heard) {}

    sealed interface Listing {
        record Seen(List<Server> servers) implements Listing {
            public Seen {
                servers = List.copyOf(servers);
            }
        }

        record Unknown(String problem) implements Listing {}
    }
}
