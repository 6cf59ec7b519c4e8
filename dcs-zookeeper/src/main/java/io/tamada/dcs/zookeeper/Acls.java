package io.tamada.dcs.zookeeper;

import java.util.ArrayList;
import java.util.List;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.data.ACL;
import org.jspecify.annotations.Nullable;

/// Chooses the ACLs of a cluster's nodes.
///
/// A login alone protects nothing in ZooKeeper, because the server accepts any password and each
/// node has its own ACL. The other members may have another login or none, though. Write access to
/// a world-writable cluster is therefore restricted only to an identity that appears in the ACL of
/// every member's node.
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

    /// The ACL that gives this client all permissions and everybody read access. The server
    /// replaces the scheme `auth` with the identities of the connection.
    private static final List<ACL> OWN =
            List.of(new ACL(ZooDefs.Perms.ALL, ZooDefs.Ids.AUTH_IDS), WORLD_READS);

    Acls {
        configured = List.copyOf(configured);
    }

    /// Whether new nodes take the ACL of the cluster's base node.
    boolean inheritsFromBase() {
        return hasLogin && configured.isEmpty();
    }

    /// Whether the configuration restricts who can write the cluster's nodes.
    boolean restrictsWrites() {
        return inheritsFromBase() || isRestricted(configured);
    }

    /// Returns the ACL of a node that other members, or other clusters, may have to write.
    List<ACL> shared() {
        return configured.isEmpty() ? OPEN : configured;
    }

    /// Returns the ACL of a node that only clients with this configuration write.
    List<ACL> own() {
        return inheritsFromBase() ? OWN : shared();
    }

    /// Whether the ACL gives everybody a permission other than read.
    static boolean isWorldWritable(List<ACL> acl) {
        return acl.stream()
                .anyMatch(entry ->
                        entry.getId().equals(ZooDefs.Ids.ANYONE_ID_UNSAFE)
                                && (entry.getPerms() & ~ZooDefs.Perms.READ) != 0);
    }

    /// Whether an ACL that was read restricts writes and can be copied to another node. It cannot
    /// be copied if the server has hidden its password hashes, as it does for a client that may not
    /// change the ACL.
    static boolean isRestricted(List<ACL> acl) {
        return !isWorldWritable(acl)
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
        // Without set_acls, a member has every identity in its node's ACL. With set_acls it may
        // have only one of them, so all members must have the same ACL.
        boolean admitsAll = inheritsFromBase() || members.stream().allMatch(common::containsAll);
        return admitsAll && isRestricted(common) ? common : null;
    }
}
