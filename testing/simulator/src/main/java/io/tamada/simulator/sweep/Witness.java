package io.tamada.simulator.sweep;

import io.tamada.simulator.invariant.Judgement;
import io.tamada.simulator.invariant.Watching;
import io.tamada.simulator.world.Branch;
import io.tamada.simulator.world.DataDirectory;
import io.tamada.simulator.world.Machine;
import io.tamada.simulator.world.PostgresServer;
import io.tamada.simulator.world.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Knows what clients were told, what is on the disks, and what was done to the hosts. It reads no
/// key of the DCS and calls no rule of the policy.
final class Witness extends Watching {

    /// A standby that has streamed for this long after a fault, and ten round trips, must count
    /// again.
    private static final Duration RECOVERY = Duration.ofSeconds(4);

    private static final long POLL_NANOS = Duration.ofMillis(250).toNanos();

    private final World world;
    private final Judgement judgement;
    private final Cluster cluster;

    /// The last acknowledged commit of each branch.
    private final Map<Branch, Long> commits = new LinkedHashMap<>();

    /// The members that have had a fault or have diverged, and since when they may have recovered.
    private final Map<String, Long> disturbed = new HashMap<>();

    /// The members that were told to stop their server, and how often it had been started by then.
    private final Map<String, Long> stopping = new HashMap<>();

    /// The data that a clone has replaced. Its acknowledgements may still be under way.
    private final List<DataDirectory> removed = new ArrayList<>();

    /// The branch of the last server that has begun to accept writes.
    private @Nullable Branch latest;

    private long unsoundNanos;
    private final Set<String> lost = new HashSet<>();

    /// When clients were told by a surviving host that they have committed.
    private final List<Long> commitNanos = new ArrayList<>(List.of(0L));

    Witness(World world, Judgement judgement, Cluster cluster) {
        super(judgement);
        this.world = world;
        this.judgement = judgement;
        this.cluster = cluster;
    }

    /// Starts to watch a cluster that has formed.
    void begin() {
        world.observe(this);
        poll();
    }

    void disturbed(String member, Duration lasts) {
        disturbed.merge(member, now() + lasts.toNanos(), Math::max);
    }

    /// The member may stream on for a while, until the primary has let it go.
    void toldToStop(Machine host) {
        stopping.put(host.name(), host.postgres().starts());
    }

    void lost(String member) {
        lost.add(member);
    }

    private void poll() {
        disturbed.replaceAll((member, since) -> isBack(member) ? since : Math.max(since, now()));
        survivors().stream()
                .filter(host -> host.agent() == null || !host.postgres().hasData())
                .forEach(host -> disturbed(host.name(), Duration.ZERO));
        long recovery = RECOVERY.plus(cluster.roundTrips(10)).toNanos();
        disturbed.values().removeIf(since -> now() - since >= recovery);
        if (!survivors().stream().allMatch(this::isSound)) {
            unsoundNanos = now();
        }
        world.scheduler().in(POLL_NANOS, this::poll);
    }

    private boolean isBack(String member) {
        Machine host = world.machine(member);
        return host != null
                && (host.postgres().isWritable()
                        || (host.postgres().isStreaming()
                                && host.postgres().starts() != stopping.getOrDefault(member, -1L)));
    }

    @Override
    public void dataRemoved(PostgresServer server, DataDirectory data, String reason) {
        removed.add(data);
    }

    /// A member with WAL that the new primary lacks needs a rewind. One that is behind the first
    /// WAL of a fresh clone cannot stream from it.
    @Override
    public void promoting(PostgresServer server, Branch branch, long position) {
        for (Machine other : survivors()) {
            DataDirectory data = other.postgres().disk();
            DataDirectory source = server.disk();
            if (data == null
                    || !branch.contains(position, data.branch(), data.position())
                    || (source != null && data.lacksLogOf(source))) {
                disturbed(other.name(), Duration.ZERO);
            }
        }
    }

    @Override
    public void becameWritable(PostgresServer server) {
        DataDirectory data = server.disk();
        latest = data == null ? null : data.branch();
        if (cluster.protectsCommits() && data != null && !hasAllCommits(data)) {
            judgement.violated(
                    "CommitSurvives",
                    server.machine().name() + " accepts writes without an acknowledged commit");
        }
    }

    @Override
    public void acknowledged(PostgresServer server, Branch branch, long position) {
        Machine primary = server.machine();
        commits.merge(branch, position, Math::max);
        if (!lost.contains(primary.name())) {
            commitNanos.add(now());
        }
        if (!cluster.protectsCommits()) {
            return;
        }
        Stream<DataDirectory> disks =
                world.machines().stream()
                        .filter(other -> !other.equals(primary))
                        .flatMap(other -> Stream.ofNullable(other.postgres().disk()));
        if (Stream.concat(disks, removed.stream())
                .anyMatch(data -> data.branch().contains(data.position(), branch, position))) {
            return;
        }
        List<String> able =
                survivors().stream()
                        .filter(m ->
                                !m.equals(primary)
                                        && isSound(m)
                                        && world.network().connects(primary.name(), m.name()))
                        .map(Machine::name)
                        .toList();
        if (cluster.mode().isStrict() || !able.isEmpty()) {
            judgement.violated(
                    "NoCommitAlone",
                    primary.name() + " has acknowledged a commit alone; able standbys: " + able);
        }
    }

    List<Machine> survivors() {
        return world.machines().stream().filter(m -> !lost.contains(m.name())).toList();
    }

    /// Whether nothing has happened to this member that could keep it from acknowledging commits.
    boolean isSound(Machine member) {
        return member.agent() != null && !disturbed.containsKey(member.name());
    }

    /// Whether all survivors have been sound since then.
    boolean allSoundSince(long nanos) {
        return unsoundNanos < nanos && survivors().stream().allMatch(this::isSound);
    }

    private boolean hasAllCommits(DataDirectory data) {
        return commits.entrySet().stream()
                .allMatch(commit ->
                        data.branch()
                                .contains(data.position(), commit.getKey(), commit.getValue()));
    }

    /// Whether the data has WAL that the latest primary lacks. If commits do not wait, no survivor
    /// can know how many that primary has acknowledged.
    boolean hasDiverged(DataDirectory data) {
        return latest != null
                && !latest.contains(latest.end(), data.branch(), data.position())
                && !data.branch().contains(data.position(), latest, latest.end());
    }

    long lastCommitNanos() {
        return commitNanos.getLast();
    }

    /// Returns the longest wait for a commit after the given time.
    Duration longestGapSince(long nanos) {
        long longest = 0;
        long previous = nanos;
        for (long at : commitNanos) {
            longest = Math.max(longest, at - previous);
            previous = Math.max(previous, at);
        }
        return Duration.ofNanos(longest);
    }

    private long now() {
        return world.scheduler().nowNanos();
    }
}
