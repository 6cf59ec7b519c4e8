package io.tamada.simulator;

import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.FailsafeList;
import io.tamada.ha.model.FailsafeMode;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.SyncState;
import io.tamada.ha.model.Tags;
import io.tamada.simulator.fault.Operators;
import io.tamada.simulator.invariant.Judgement;
import io.tamada.simulator.world.Branch;
import io.tamada.simulator.world.Clients;
import io.tamada.simulator.world.DataDirectory;
import io.tamada.simulator.world.Machine;
import io.tamada.simulator.world.PostgresServer;
import io.tamada.simulator.world.World;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Invariant 5: checks that the cluster has recovered. A leader accepts writes, all other members
/// stream, and commits are synchronous if configured.
final class Liveness {

    private static final long SECOND = 1_000_000_000L;
    private static final long HELP_AGAIN = 45 * SECOND;

    private final World world;
    private final Clients clients;
    private final Judgement judgement;
    private final Operators operators;
    private final ClusterSetup setup;
    private long since;

    /// When each host was last reinitialized. A cascading standby may need it again if its upstream
    /// was reinitialized later.
    private final Map<Machine, Long> helped = new HashMap<>();

    Liveness(
            World world,
            Clients clients,
            Judgement judgement,
            Operators operators,
            ClusterSetup setup) {
        this.world = world;
        this.clients = clients;
        this.judgement = judgement;
        this.operators = operators;
        this.setup = setup;
    }

    /// Marks the time at which all faults have ended.
    void begin() {
        since = world.scheduler().nowNanos();
        helped.clear();
    }

    boolean hasLeader() {
        return leader() != null;
    }

    boolean isWell() {
        help();
        return hasLeader()
                && (followsSource() || isWrittenTo())
                && world.machinesInService().stream()
                        .allMatch(m -> m.postgres().isWritable() || m.postgres().isStreaming())
                && isSynchronousAgain();
    }

    private boolean isWrittenTo() {
        return world.scheduler().nowNanos() - clients.lastAcknowledgedNanos() < 3 * SECOND
                && clients.lastAcknowledgedNanos() > since;
    }

    private boolean followsSource() {
        return world.source().server() != null;
    }

    /// Whether there is a synchronous standby, if one is configured and available.
    boolean isSynchronousAgain() {
        ClusterView view = judgement.view();
        return followsSource()
                || !Judgement.settings(view).replication().isSynchronous()
                || !view.sync().value().standbys().isEmpty()
                || world.machines().stream()
                        .noneMatch(m ->
                                m.postgres().isStreaming()
                                        && setup.tagsOf(m.name()).equals(Tags.NONE));
    }

    /// Reinitializes members as an operator would: if neither a rewind nor the settings let them
    /// recover, or the WAL they need is removed again soon after a clone.
    private void help() {
        long now = world.scheduler().nowNanos();
        long sinceNanos = now - since;
        if (sinceNanos < (60 + 3L * setup.ttlSeconds()) * SECOND) {
            return;
        }
        if (leaseHolder() == null && judgement.view().failover() == null) {
            chooseBranch();
            admitUnlistedMembers();
            passOverNofailoverStandbys();
        }
        Machine leader = leader();
        PostgresServer source = world.source().server();
        PostgresServer truth =
                leader != null
                        ? Objects.requireNonNullElse(source, leader.postgres())
                        // A standby cluster without usable data is copied from its source again.
                        : world.machinesInService().stream().allMatch(Epilogue::isHalfRepaired)
                                ? source
                                : null;
        if (truth != null) {
            for (Machine m : world.machines()) {
                Long before = helped.get(m);
                if ((before == null || now - before >= HELP_AGAIN)
                        && !m.postgres().isStreaming()
                        && needsHelp(m.postgres(), truth)) {
                    helped.put(m, now);
                    operators.reinitialize(m);
                }
            }
        }
    }

    /// A standby that has followed a manual promotion cannot tell it from a restored DCS. The
    /// operator then chooses the most advanced member of the cluster's branch.
    private void chooseBranch() {
        Map<String, DataDirectory> disks = disks();
        int side =
                disks.values().stream()
                        .filter(DataDirectory::isUnauthorized)
                        .mapToInt(data -> data.branch().timeline())
                        .max()
                        .orElse(0);
        if (disks.values().stream()
                .anyMatch(data -> !data.isUnauthorized() && data.branch().timeline() == side)) {
            chooseAmong(disks, data -> data.branch().timeline() < side);
        }
    }

    /// Only members in the failsafe list take over. If none of them has usable data, the operator
    /// turns failsafe mode off.
    private void admitUnlistedMembers() {
        ClusterView view = judgement.view();
        FailsafeList list = view.failsafe().value();
        if (Judgement.settings(view).failsafe() != FailsafeMode.OFF
                && !list.isEmpty()
                && world.machines().stream()
                        .filter(m -> list.includes(m.member()))
                        .allMatch(Epilogue::isHalfRepaired)) {
            operators.configure("failsafe_mode", false);
        }
    }

    /// A preferred site can leave only `nofailover` standbys in `/sync`. If the leader's disk has
    /// gone back in time, the operator chooses the most advanced of the other members.
    private void passOverNofailoverStandbys() {
        SyncState sync = judgement.view().sync().value();
        MemberName former = sync.leader();
        if (former == null
                || sync.standbys().isEmpty()
                || !sync.standbys().stream().allMatch(m -> setup.tagsOf(m.value()).noFailover())) {
            return;
        }
        Map<String, DataDirectory> disks = disks();
        DataDirectory own = disks.get(former.value());
        if (own != null && judgement.missingFrom(own.branch(), own.position()) != null) {
            chooseAmong(disks, _ -> true);
        }
    }

    private Map<String, DataDirectory> disks() {
        Map<String, DataDirectory> disks = new TreeMap<>();
        for (Machine m : world.machinesInService()) {
            DataDirectory data = m.postgres().disk();
            if (data != null) {
                disks.put(m.name(), data);
            }
        }
        return disks;
    }

    /// Requests a failover to the most advanced of the suitable members.
    private void chooseAmong(Map<String, DataDirectory> disks, Predicate<DataDirectory> suits) {
        disks.entrySet().stream()
                .filter(e -> suits.test(e.getValue()) && !setup.tagsOf(e.getKey()).noFailover())
                .max(Comparator.comparingLong(e -> e.getValue().position()))
                .ifPresent(best -> operators.failover(best.getKey()));
    }

    private boolean needsHelp(PostgresServer server, PostgresServer leader) {
        DataDirectory mine = server.disk();
        DataDirectory theirs = leader.disk();
        if (mine == null || theirs == null) {
            return false;
        }
        return server.lacksLog()
                || mine.isUnauthorized()
                || sharesNumber(mine, theirs)
                || mine.branch().timeline() > theirs.branch().timeline()
                || (!setup.divergedMayGo()
                        && (!mine.isConsistent() || isBeyondRewind(server, leader)));
    }

    private boolean isBeyondRewind(PostgresServer server, PostgresServer leader) {
        DataDirectory mine = server.disk();
        DataDirectory theirs = leader.disk();
        if (mine == null
                || theirs == null
                || theirs.branch().contains(theirs.position(), mine.branch(), mine.position())) {
            return false;
        }
        return !setup.useRewind();
    }

    /// Whether both have their own timeline with one number. Only an operator discards such data.
    private static boolean sharesNumber(DataDirectory mine, DataDirectory theirs) {
        List<Branch> leaders = theirs.branch().lineage();
        return mine.branch().lineage().stream()
                .anyMatch(own ->
                        !leaders.contains(own)
                                && leaders.stream().anyMatch(b -> b.timeline() == own.timeline()));
    }

    /// The holder of the lease, if it accepts writes or streams from the source of a standby
    /// cluster.
    @Nullable Machine leader() {
        Machine machine = leaseHolder();
        return machine != null
                        && (followsSource()
                                ? machine.postgres().streamsFrom(world.source().server())
                                : machine.postgres().isWritable())
                ? machine
                : null;
    }

    @Nullable Machine leaseHolder() {
        String leader = world.store().value("leader");
        return leader == null ? null : world.machine(leader);
    }

    /// The name of the violated invariant, for a cluster that has not recovered.
    String broken() {
        if (!hasLeader()) {
            return "LeaderReturns";
        }
        return isSynchronousAgain() ? "AllStream" : "SynchronousAgain";
    }

    String whatIsMissing() {
        StringBuilder text = new StringBuilder(hasLeader() ? "" : "no leader; ");
        text.append(isSynchronousAgain() ? "" : "/sync lists no standby; ");
        text.append("leader key ").append(world.store().value("leader"));
        text.append(", last acknowledged write at ")
                .append(clients.lastAcknowledgedNanos() / SECOND)
                .append(" s");
        for (Machine m : world.machines()) {
            PostgresServer p = m.postgres();
            text.append("; ")
                    .append(m.name())
                    .append(": ")
                    .append(m.agent() == null ? "no agent, " : "");
            text.append(p.phase()).append(p.isStreaming() ? ", streaming" : "");
            if (p.disk() == null) {
                text.append(", no data");
            } else {
                text.append(" on ")
                        .append(p.disk().branch())
                        .append(" at ")
                        .append(p.disk().position());
            }
        }
        return text + "; violations " + judgement.violations().size();
    }
}
