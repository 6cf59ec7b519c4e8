package io.tamada.simulator.world;

import io.tamada.dcs.KeyValueStore;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.policy.Decision;
import io.tamada.ha.policy.Observation;
import io.tamada.simulator.baton.BatonScheduler;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The environment of the engines: hosts, network, DCS and observers.
public final class World {

    private final BatonScheduler scheduler;
    private final Network network;
    private Streaming streaming;
    private boolean localCommits;
    private boolean rewindsFail = true;
    private @Nullable Archive archive;
    private @Nullable Weight weight;
    private @Nullable Subscriber subscriber;
    private boolean slowCheckpointer;
    private final StoreServer store;
    private final LateWrites lateWrites = new LateWrites();
    private final Map<String, Machine> machines = new TreeMap<>();
    private final SourceCluster source = new SourceCluster(this);
    private final boolean guarded;
    private final Story story;
    private final List<WorldObserver> observers = new ArrayList<>();
    private final WorldObserver oracle;

    /// @param guarded whether each host has a lease guard
    public World(BatonScheduler scheduler, boolean guarded, Story story) {
        this.scheduler = scheduler;
        this.network = new Network(scheduler);
        this.store = new StoreServer(scheduler);
        // In some runs a standby takes seconds to catch up.
        this.streaming =
                new Streaming(
                        scheduler.random().nextInt(3) == 0 ? 2000 : 10,
                        5 * PostgresServer.SECONDS,
                        10 * PostgresServer.SECONDS,
                        20 * PostgresServer.SECONDS,
                        1 << 20);
        this.guarded = guarded;
        this.story = story;
        this.oracle = new Announcer(observers);
        network.onChange(this::checkStreams);
    }

    public BatonScheduler scheduler() {
        return scheduler;
    }

    public Network network() {
        return network;
    }

    public StoreServer store() {
        return store;
    }

    public LateWrites lateWrites() {
        return lateWrites;
    }

    /// The current contents of the DCS.
    public List<KeyValueStore.Entry> storedEntries() {
        return store.range();
    }

    public Collection<Machine> machines() {
        return Collections.unmodifiableCollection(machines.values());
    }

    /// The hosts that currently belong to the cluster, healthy or not.
    public List<Machine> machinesInService() {
        return machines.values().stream().filter(Machine::isInService).toList();
    }

    public @Nullable Machine machine(String name) {
        return machines.get(name);
    }

    public SourceCluster source() {
        return source;
    }

    /// The server that an upstream names; null if there is none.
    @Nullable PostgresServer server(Upstream upstream) {
        Machine member =
                upstream instanceof Upstream.Member(MemberName name, _)
                        ? machines.get(name.value())
                        : null;
        return upstream instanceof Upstream.Remote
                ? source.server()
                : member == null ? null : member.postgres();
    }

    /// Shows the observers a decision of an agent before it is carried out.
    public void decided(Machine machine, Observation seen, Decision decision) {
        oracle.decided(machine, seen, decision);
    }

    /// Adds a powered-on host with an empty disk.
    public Machine addMachine(String name) {
        return addMachine(name, MemberName.of(name));
    }

    /// Adds a host with the disk, member name and advertised addresses of another.
    public Machine addCopy(String name, Machine original) {
        Machine copy = addMachine(name, original.member());
        DataDirectory disk = original.postgres().disk();
        if (disk != null) {
            DataDirectory image = new DataDirectory(disk);
            image.state = disk.state;
            image.standbySignal = disk.standbySignal;
            image.backupLabel = disk.backupLabel;
            copy.postgres().install(image);
        }
        return copy;
    }

    private Machine addMachine(String name, MemberName member) {
        Machine machine = new Machine(this, name, member, oracle);
        machines.put(name, machine);
        scheduler.in(
                scheduler.random().nextLong(5 * PostgresServer.SECONDS), machine.postgres()::tick);
        return machine;
    }

    /// Whether tracing is enabled.
    public boolean isTold() {
        return story.isTold();
    }

    public boolean guarded() {
        return guarded;
    }

    public void observe(WorldObserver observer) {
        observers.add(observer);
    }

    WorldObserver oracle() {
        return oracle;
    }

    Streaming streaming() {
        return streaming;
    }

    /// Replaces what the seed has chosen.
    public void useStreaming(Streaming value) {
        streaming = value;
    }

    /// Gives every standby a `restore_command`.
    ///
    /// @param returnsUnfinished whether it also returns the segment that is still being written
    public void useArchive(long latencyNanos, boolean returnsUnfinished) {
        archive = new Archive(this, latencyNanos, returnsUnfinished);
    }

    /// Returns null if the standbys read no archive.
    public @Nullable Archive archive() {
        return archive;
    }

    /// Starts the consumer of the slot in [Subscriber#SETTING].
    public Subscriber useSubscriber() {
        subscriber = new Subscriber(this);
        return subscriber;
    }

    @Nullable Subscriber subscriber() {
        return subscriber;
    }

    /// Lets an immediate checkpoint run whenever `synchronous_standby_names` becomes empty.
    public void useSlowCheckpointer() {
        slowCheckpointer = true;
    }

    boolean hasSlowCheckpointer() {
        return slowCheckpointer;
    }

    /// Makes the database busy.
    public void useWeight(Weight value) {
        weight = value;
    }

    @Nullable Weight weight() {
        return weight;
    }

    /// Keeps `pg_rewind` from failing at random. That is a fault of its own, and needs an operator.
    public void useReliableRewinds() {
        rewindsFail = false;
    }

    boolean rewindsFail() {
        return rewindsFail;
    }

    /// Sets `synchronous_commit = local` on every server, so that no commit waits for a standby.
    public void useLocalCommits() {
        localCommits = true;
    }

    public boolean hasLocalCommits() {
        return localCommits;
    }

    private void checkStreams() {
        for (Machine machine : machines.values()) {
            for (Replication r : List.copyOf(machine.postgres().followers())) {
                r.check(scheduler.nowNanos());
            }
        }
    }

    public void note(Machine machine, String what, Supplier<String> text) {
        story.tell(scheduler.nowNanos(), machine.name(), what, text);
    }

    public void note(String where, String what, Supplier<String> text) {
        story.tell(scheduler.nowNanos(), where, what, text);
    }
}
