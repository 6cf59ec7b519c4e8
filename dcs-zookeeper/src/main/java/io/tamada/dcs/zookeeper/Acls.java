package io.tamada.dcs.zookeeper;

import java.util.ArrayList;
import java.util.List;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.data.ACL;
import org.jspecify.annotations.Nullable;

/// Chooses the ACLs of a cluster's nodes.
///
/// A login protects nothing in ZooKeeper: it accepts any password, and each node has its own ACL.
/// But the other members may have another login or none, so a cluster that is open is closed only
/// to an identity that the nodes of all members show.
///
/// @param configured `set_acls`; empty if it is not set
/// @param hasLogin whether `auth_data` has a name and a password
record Acls(List<ACL> configured, boolean hasLogin) {
    static final List<ACL> OPEN = ZooDefs.Ids.OPEN_ACL_UNSAFE;

    private static final ACL WORLD_READS =
            new ACL(ZooDefs.Perms.READ, ZooDefs.Ids.ANYONE_ID_UNSAFE);

    /// The server replaces the scheme `auth` with the identities of the connection.
    private static final List<ACL> OWN =
            List.of(new ACL(ZooDefs.Perms.ALL, ZooDefs.Ids.AUTH_IDS), WORLD_READS);

    Acls {
        configured = List.copyOf(configured);
    }

    /// Whether new nodes take the ACL of the cluster's base node.
    boolean inherits() {
        return hasLogin && configured.isEmpty();
    }

    /// Whether the configuration asks for nodes that not everybody can write.
    boolean protects() {
        return inherits() || isClosed(configured);
    }

    /// Returns the ACL of a node that other members, or other clusters, may have to write.
    List<ACL> shared() {
        return configured.isEmpty() ? OPEN : configured;
    }

    /// Returns the ACL of a node that only clients with this configuration write.
    List<ACL> own() {
        return inherits() ? OWN : shared();
    }

    /// Whether everybody may do more than read.
    static boolean isOpen(List<ACL> acl) {
        return acl.stream()
                .anyMatch(entry ->
                        entry.getId().equals(ZooDefs.Ids.ANYONE_ID_UNSAFE)
                                && (entry.getPerms() & ~ZooDefs.Perms.READ) != 0);
    }

    /// Whether an ACL that was read restricts writes, and can be given to another node. The server
    /// hides the password hashes from a client that may not change the ACL.
    static boolean isClosed(List<ACL> acl) {
        return !isOpen(acl)
                && acl.stream().anyMatch(entry -> (entry.getPerms() & ZooDefs.Perms.WRITE) != 0)
                && acl.stream().noneMatch(Acls::isHidden);
    }

    private static boolean isHidden(ACL entry) {
        return entry.getId().getScheme().equals("digest") && entry.getId().getId().endsWith(":x");
    }

    /// Returns an ACL that admits every member; null if none is known.
    ///
    /// @param members the ACL of each member's node; not empty
    @Nullable List<ACL> common(List<List<ACL>> members) {
        List<ACL> common = new ArrayList<>(members.getFirst());
        members.forEach(common::retainAll);
        // A member has every identity of a default ACL, but perhaps only one of those in set_acls.
        boolean admitsAll = inherits() || members.stream().allMatch(common::containsAll);
        return admitsAll && isClosed(common) ? common : null;
    }
}
