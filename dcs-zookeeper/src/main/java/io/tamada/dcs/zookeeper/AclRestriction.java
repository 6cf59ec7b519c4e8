package io.tamada.dcs.zookeeper;

import io.tamada.dcs.Json;
import io.tamada.dcs.JsonException;
import io.tamada.dcs.KeyPaths;
import io.tamada.ha.dcs.DcsKey;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.internal.SlotNames;
import io.tamada.ha.port.PlatformThreads;
import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.TimeSource;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Semaphore;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.OpResult;
import org.apache.zookeeper.data.ACL;
import org.jspecify.annotations.Nullable;

/// Restricts write access to a cluster's nodes if they are world-writable, as Patroni and earlier
/// releases create them. The namespace node is shared with other clusters, and is not changed.
final class AclRestriction {
    private static final System.Logger LOG = System.getLogger(AclRestriction.class.getName());
    private static final Duration UNRESTRICTED_CHECK_INTERVAL = Duration.ofSeconds(10);
    private static final Duration RESTRICTED_CHECK_INTERVAL = Duration.ofMinutes(2);

    /// The number of consecutive checks in which the members must have a common ACL, so that a
    /// member that is restarting or reconnecting is not overlooked.
    static final int AGREEMENTS = 3;

    private final NodeLayout layout;
    private final SharedConnection connection;
    private final TimeSource time;
    private final Semaphore idle = new Semaphore(1);
    private volatile Deadline next;
    private volatile @Nullable String ownKey;
    private volatile int agreements;
    private volatile boolean warned;

    AclRestriction(NodeLayout layout, SharedConnection connection, TimeSource time) {
        this.layout = layout;
        this.connection = connection;
        this.time = time;
        next = Deadline.after(time, UNRESTRICTED_CHECK_INTERVAL);
    }

    /// Records the key of this member. A tool has no member key, and changes no ACL.
    void registered(String key) {
        ownKey = key;
    }

    /// Starts a check in the background if one is due.
    void tick() {
        if (layout.acls().restrictsWrites()
                && ownKey != null
                && next.hasPassed()
                && idle.tryAcquire()) {
            Thread _ = PlatformThreads.start("zookeeper-acl", this::checkOnce);
        }
    }

    private void checkOnce() {
        boolean restricted = false;
        try {
            restricted = check(Deadline.after(time, UNRESTRICTED_CHECK_INTERVAL));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            next =
                    Deadline.after(
                            time,
                            restricted ? RESTRICTED_CHECK_INTERVAL : UNRESTRICTED_CHECK_INTERVAL);
            idle.release();
        }
    }

    /// Restricts the ACLs if all members agree, and returns whether the cluster is now restricted.
    /// The base node is changed first: it determines the ACL of new nodes, and any member can then
    /// finish the work.
    boolean check(Deadline by) throws InterruptedException {
        List<ACL> base = connection.acl(layout.base(), by).entries();
        List<Op> reads =
                List.of(
                        Op.getChildren(layout.members()),
                        Op.getData(layout.path(KeyPaths.key(DcsKey.STATUS))));
        List<OpResult> results = Node.results(connection.read(layout.base(), reads, by));
        if (base.isEmpty()
                || results == null
                || !(results.getFirst() instanceof OpResult.GetChildrenResult names)) {
            agreements = 0;
            return false;
        }
        List<String> members = names.getChildren();
        List<ACL> wanted = base;
        if (Acls.isWorldWritable(base)) {
            wanted =
                    areAllMembersRegistered(members, Node.read(results, 1))
                            ? common(members, by)
                            : null;
            int inARow = wanted == null ? 0 : agreements + 1;
            agreements = inARow;
            if (wanted == null || inARow < AGREEMENTS || !restrictNode(layout.base(), wanted, by)) {
                return false;
            }
            LOG.log(
                    System.Logger.Level.INFO,
                    "restricted write access to {0} in ZooKeeper",
                    layout.base());
        }
        return !Acls.isRestricted(wanted) || restrictKeys(members, wanted, by);
    }

    /// Whether all members are registered, including this one. A replication slot in `retain_slots`
    /// without a member key belongs to a member that is down, whose login is unknown.
    private boolean areAllMembersRegistered(List<String> members, @Nullable Node status) {
        if (members.stream().noneMatch(name -> (KeyPaths.MEMBERS + name).equals(ownKey))) {
            return false;
        }
        List<String> slots =
                members.stream().map(name -> SlotNames.of(MemberName.of(name))).toList();
        try {
            return status == null
                    || !(Json.parse(status.value()) instanceof Map<?, ?> fields)
                    || !(fields.get("retain_slots") instanceof List<?> retained)
                    || slots.containsAll(retained);
        } catch (JsonException _) {
            return true;
        }
    }

    private @Nullable List<ACL> common(List<String> members, Deadline by)
            throws InterruptedException {
        List<List<ACL>> acls = new ArrayList<>();
        for (String name : members) {
            List<ACL> acl = connection.acl(layout.path(KeyPaths.MEMBERS + name), by).entries();
            if (acl.isEmpty()) {
                return null;
            }
            acls.add(acl);
        }
        List<ACL> common = layout.acls().common(acls);
        if (common == null && !warned) {
            warned = true;
            LOG.log(
                    System.Logger.Level.WARNING,
                    "every ZooKeeper client can write {0} until all members have the same auth_data and run this version, or have the same set_acls",
                    layout.base());
        }
        return common;
    }

    private boolean restrictKeys(List<String> members, List<ACL> acl, Deadline by)
            throws InterruptedException {
        List<String> keys = new ArrayList<>(ClusterReader.SINGLES);
        members.forEach(name -> keys.add(KeyPaths.MEMBERS + name));
        boolean restricted = true;
        for (String path :
                keys.stream()
                        .flatMap(key -> layout.pathsBelowBase(key).stream())
                        .distinct()
                        .toList()) {
            restricted &= restrictNode(path, acl, by);
        }
        return restricted;
    }

    /// Sets the ACL of a node if it is world-writable. An ACL that is already restricted is kept.
    private boolean restrictNode(String path, List<ACL> acl, Deadline by)
            throws InterruptedException {
        AclReply present = connection.acl(path, by);
        return Acls.isWorldWritable(present.entries())
                ? connection.setAcl(path, acl, present.version(), by).isOk()
                : present.answer().isOk() || present.answer().code() == Code.NONODE;
    }
}
