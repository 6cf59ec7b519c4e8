package io.tamada.dcs.raft;

import io.tamada.dcs.KeyPaths;
import io.tamada.dcs.KeyValueStore;
import io.tamada.dcs.raft.wire.Address;
import io.tamada.dcs.raft.wire.GroupSecret;
import io.tamada.dcs.raft.wire.Network;
import io.tamada.dcs.raft.wire.PartitionedNetwork;
import io.tamada.ha.dcs.Precondition;
import io.tamada.ha.dcs.StoreServers;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.SystemTime;
import io.tamada.ha.time.TimeSource;
import io.tamada.testkit.internal.Eventually;
import io.tamada.testkit.internal.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;

/// Real nodes on loopback ports, with their data in a temporary directory.
final class RaftGroup implements AutoCloseable {

    static final TimeSource TIME = new SystemTime();
    static final KeyPaths PATHS = KeyPaths.of("/service", "demo", null);

    private final Path folder;
    private final List<Address> addresses;
    private final Map<String, Object> timing;
    private final Map<Integer, Running> running = new ConcurrentHashMap<>();

    record Running(RaftNode node, RaftStore store, PartitionedNetwork network) {}

    RaftGroup(int size, Path folder) throws IOException {
        this(freeAddresses(size), folder);
    }

    RaftGroup(List<Address> addresses, Path folder) {
        this(addresses, folder, Map.of());
    }

    private RaftGroup(List<Address> addresses, Path folder, Map<String, Object> timing) {
        this.folder = folder;
        this.addresses = addresses;
        this.timing = timing;
    }

    /// A group that has elected its first leader, and whose members all know it: while they elect,
    /// the outcome of a write may be unknown.
    static RaftGroup started(int size, Path folder) throws IOException, InterruptedException {
        return started(new RaftGroup(size, folder));
    }

    /// One that doesn't elect another leader because the machine was busy for a moment.
    static RaftGroup patient(int size, Path folder) throws IOException, InterruptedException {
        Map<String, Object> timing = Map.of("min_timeout", 1.8, "max_timeout", 2.8);
        return started(new RaftGroup(freeAddresses(size), folder, timing));
    }

    /// Three nodes that keep their leader through a stall of this many seconds.
    static RaftGroup withElectionTimeout(int seconds, Path folder) throws InterruptedException {
        Map<String, Object> timing =
                Map.of(
                        "min_timeout",
                        seconds,
                        "max_timeout",
                        seconds + 1,
                        "connection_timeout",
                        seconds + 1);
        return started(new RaftGroup(freeAddresses(3), folder, timing));
    }

    /// One whose elections take little time.
    static RaftGroup quick(List<Address> addresses, Path folder) throws InterruptedException {
        return started(
                new RaftGroup(addresses, folder, Map.of("min_timeout", 0.31, "max_timeout", 0.5)));
    }

    private static RaftGroup started(RaftGroup group) throws InterruptedException {
        int size = group.size();
        for (int i = 0; i < size; i++) {
            group.start(i);
        }
        for (int i = 0; i < size; i++) {
            if (!(group.store(i).range(in(60)) instanceof KeyValueStore.Range.Seen)) {
                group.close();
                throw new AssertionError("no leader was elected");
            }
        }
        // Some may have founded the group before others came, who join it then.
        StoreServers servers = group.store(0).servers().orElseThrow();
        Eventually.await(
                "all are heard",
                () ->
                        servers.list(in(20)) instanceof StoreServers.Listing.Seen(var found)
                                && found.stream().filter(StoreServers.Server::heard).count()
                                        == size);
        await("all votes", () -> group.running.values().stream().allMatch(r -> r.node().canVote()));
        return group;
    }

    static List<Address> freeAddresses(int count) {
        return FreePorts.next(count).stream().map(port -> new Address("127.0.0.1", port)).toList();
    }

    Address address(int member) {
        return addresses.get(member);
    }

    int size() {
        return addresses.size();
    }

    RaftSettings settings(int member) {
        return settings(member, "secret", addresses);
    }

    RaftSettings settings(int member, String password, List<Address> nodes) {
        Map<String, Object> section = new HashMap<>(timing);
        section.put("self_addr", addresses.get(member).toString());
        section.put("partner_addrs", nodes.stream().map(Address::toString).toList());
        section.put("data_dir", folder.toString());
        section.put("password", password);
        return RaftSettings.of(ConfigDocument.of(section));
    }

    void start(int member) {
        start(member, settings(member));
    }

    void start(int member, RaftSettings settings) {
        start(member, settings, GroupFormation.Quorum.MAJORITY);
    }

    void start(int member, RaftSettings settings, GroupFormation.Quorum quorum) {
        var network = new PartitionedNetwork(settings.protection());
        RaftNode node =
                RaftNode.open(
                        settings,
                        network,
                        quorum,
                        PATHS.absolute("members/m" + member),
                        TIME,
                        () -> {});
        running.put(
                member,
                new Running(node, new RaftStore(node.client(), PATHS, TIME, node, null), network));
    }

    RaftStore client(String password) {
        return client(password, PATHS);
    }

    ConfigDocument clientSection(String password) {
        return ConfigDocument.of(
                Map.of(
                        "partner_addrs",
                        addresses.stream().map(Address::toString).toList(),
                        "password",
                        password));
    }

    RaftStore client(String password, KeyPaths paths) {
        RaftSettings settings = RaftSettings.of(clientSection(password));
        return RaftProvider.client(
                settings, new Network(GroupSecret.of(password), null), paths, TIME);
    }

    RaftStore store(int member) {
        return Objects.requireNonNull(running.get(member)).store();
    }

    RaftNode node(int member) {
        return Objects.requireNonNull(running.get(member)).node();
    }

    PartitionedNetwork network(int member) {
        return Objects.requireNonNull(running.get(member)).network();
    }

    void stop(int member) {
        Objects.requireNonNull(running.remove(member)).store().close();
    }

    /// Cuts a member off from all others, in both directions.
    void isolate(int member) {
        Objects.requireNonNull(running.get(member)).network().cut(_ -> false, false);
        running.forEach((i, other) -> {
            if (i != member) {
                other.network().cut(address -> !address.equals(addresses.get(member)), true);
            }
        });
    }

    /// Keeps one member from connecting to another.
    void block(int from, int to) {
        network(from).cut(address -> !address.equals(addresses.get(to)), true);
    }

    /// Returns when the member has replaced its log so far with a snapshot.
    void snapshot(int member) {
        long index =
                running.values().stream()
                        .mapToLong(each -> each.node().appliedIndex())
                        .max()
                        .orElseThrow();
        Eventually.await(
                "a snapshot",
                () -> {
                    node(member).snapshot();
                    return new AcknowledgedState(directory(member).resolve("promised"))
                                    .snapshot()
                                    .index()
                            >= index;
                });
    }

    /// Writes a key, also while a leader is being elected.
    void write(int member, String key) {
        Eventually.await(
                "a write through member " + member,
                () ->
                        store(member)
                                .put(key, "value", Precondition.whatever(), null, in(5))
                                .isApplied());
    }

    /// Cuts every connection of every member, or lets them connect again.
    void silence(boolean silent) {
        running.values()
                .forEach(each -> {
                    if (silent) {
                        each.network().cut(_ -> false, false);
                    } else {
                        each.network().heal();
                    }
                });
    }

    /// Ends every connection of every member; new ones can be made at once.
    void breakConnections() {
        running.values().forEach(each -> each.network().cut(_ -> true, true));
    }

    void heal() {
        running.values().forEach(each -> each.network().heal());
    }

    /// The member that leads; waits for one among those that run and can agree.
    int leader() throws InterruptedException {
        int[] found = {-1};
        await(
                "a leader",
                () -> {
                    for (Map.Entry<Integer, Running> each : running.entrySet()) {
                        Address leader = each.getValue().node().handler().leader();
                        if (leader != null && leader.equals(addresses.get(each.getKey()))) {
                            found[0] = each.getKey();
                            return true;
                        }
                    }
                    return false;
                });
        return found[0];
    }

    static void await(String what, BooleanSupplier condition) throws InterruptedException {
        Deadline by = in(60);
        while (!condition.getAsBoolean()) {
            if (by.hasPassed()) {
                throw new AssertionError("waited in vain for " + what);
            }
            Thread.sleep(10);
        }
    }

    static Deadline in(int seconds) {
        return Deadline.after(TIME, Duration.ofSeconds(seconds));
    }

    /// Returns the directory of a member's files.
    Path directory(int member) {
        Address own = address(member);
        return folder.resolve("raft-" + own.host().replace(':', '_') + "_" + own.port());
    }

    /// Returns the first file of a member's log.
    Path firstSegment(int member) {
        return directory(member).resolve("log").resolve("00000000000000000001.log");
    }

    @Override
    public void close() {
        running.values().parallelStream().forEach(each -> each.store().close());
        running.clear();
    }
}
