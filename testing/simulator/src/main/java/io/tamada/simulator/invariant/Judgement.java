package io.tamada.simulator.invariant;

import io.tamada.dcs.codec.ClusterCodec;
import io.tamada.ha.model.ClusterSettings;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.Versioned;
import io.tamada.ha.upgrade.UpgradeCodec;
import io.tamada.ha.upgrade.UpgradeRecord;
import io.tamada.simulator.world.Branch;
import io.tamada.simulator.world.DataDirectory;
import io.tamada.simulator.world.Machine;
import io.tamada.simulator.world.World;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// State shared by the invariants: the violations found, the risks that operators accepted, and the
/// positions of acknowledged commits.
public final class Judgement {

    private static final long ORDER_LASTS_NANOS = 600_000_000_000L;

    private final World world;
    private final List<Violation> violations = new ArrayList<>();
    private final Set<Branch> acknowledged = new LinkedHashSet<>();
    private final TreeMap<String, Long> lossAccepted = new TreeMap<>();
    private final TreeMap<String, Long> wipeAccepted = new TreeMap<>();
    private long pausedUntilNanos;
    private long failovers;
    private long restoredUntilNanos;

    public Judgement(World world) {
        this.world = world;
    }

    World world() {
        return world;
    }

    void violated(Object invariant, String what) {
        String name = invariant.getClass().getSimpleName();
        violations.add(new Violation(name, world.scheduler().nowNanos(), what));
        world.note("oracle", name, () -> "VIOLATED: " + what);
    }

    /// Reports a violation under an explicit invariant name.
    public void violated(String name, String what) {
        violations.add(new Violation(name, world.scheduler().nowNanos(), what));
        world.note("oracle", name, () -> "VIOLATED: " + what);
    }

    public List<Violation> violations() {
        return violations;
    }

    /// The number of promotions.
    public long failovers() {
        return failovers;
    }

    void countFailover() {
        failovers++;
    }

    /// Records that an operator requested a failover to this member and accepted data loss.
    public void lossIsAcceptedOn(String machine) {
        lossAccepted.put(machine, world.scheduler().nowNanos() + ORDER_LASTS_NANOS);
    }

    /// An operator has chosen this member to take over with the other major version.
    boolean isSuccessor(Machine machine) {
        UpgradeRecord record = upgrade();
        return record != null
                && record.phase().isTakeover()
                && !record.isLossless()
                && machine.member().equals(record.successor());
    }

    /// The record of a major upgrade; null if there is none.
    public @Nullable UpgradeRecord upgrade() {
        return world.store().value("upgrade") == null ? null : UpgradeCodec.decode(view());
    }

    boolean isLossAcceptedOn(Machine machine) {
        return isSuccessor(machine)
                || lossAccepted.getOrDefault(machine.name(), -1L) >= world.scheduler().nowNanos();
    }

    /// Records that an operator asked this member to discard its data.
    public void wipeIsAcceptedOn(String machine) {
        wipeAccepted.put(machine, world.scheduler().nowNanos() + ORDER_LASTS_NANOS);
    }

    boolean isWipeAcceptedOn(Machine machine) {
        return wipeAccepted.getOrDefault(machine.name(), -1L) >= world.scheduler().nowNanos();
    }

    /// Suspends the fencing checks, which do not apply in pause mode or while an old lease may
    /// still be valid after it.
    public void pausedUntil(long nanos) {
        pausedUntilNanos = nanos;
    }

    boolean isPaused() {
        return world.scheduler().nowNanos() < pausedUntilNanos;
    }

    /// Records that another cluster has taken over with this WAL. Commits beyond it are given up.
    public void sourceTakesOver(DataDirectory data) {
        writeOff(data.branch(), data.position());
    }

    /// Records that the DCS was restored from a backup.
    public void storeIsRestored() {
        restoredUntilNanos =
                world.scheduler().nowNanos()
                        + settings(view()).timings().ttl().multipliedBy(3).toNanos();
    }

    boolean wasStoreJustRestored() {
        return world.scheduler().nowNanos() < restoredUntilNanos;
    }

    /// The current cluster state in the DCS.
    public ClusterView view() {
        return ClusterCodec.decode(world.storedEntries());
    }

    /// The dynamic configuration in effect.
    public static ClusterSettings settings(ClusterView view) {
        Versioned<ConfigDocument> config = view.config();
        return config == null ? ClusterSettings.DEFAULT : ClusterSettings.of(config.value());
    }

    void acknowledged(Branch branch, long position) {
        branch.acknowledged(position);
        acknowledged.add(branch);
    }

    /// The branches with acknowledged commits, ordered by their first one.
    Set<Branch> acknowledgedBranches() {
        return acknowledged;
    }

    /// Describes the first acknowledged commits that the WAL up to this position lacks; null if it
    /// has all.
    public @Nullable String missingFrom(Branch branch, long position) {
        return missingFrom(branch, position, Map.of());
    }

    /// @param limits the positions beyond which the commits of these branches are not expected
    @Nullable String missingFrom(Branch branch, long position, Map<Branch, Long> limits) {
        for (Branch b : acknowledged) {
            long reach = branch.reachInto(b, position);
            long expected = Math.min(b.acknowledgedUpTo(), limits.getOrDefault(b, Long.MAX_VALUE));
            if (expected > reach) {
                return "acknowledged commits up to "
                        + expected
                        + " on "
                        + b
                        + ", where it has "
                        + (reach < 0 ? "no WAL" : "WAL only up to " + reach);
            }
        }
        return null;
    }

    /// Forgets lost commits once they have been checked, so that they are not reported again.
    void writeOff(Branch branch, long position) {
        for (Branch b : acknowledged) {
            b.forgetBeyond(branch.reachInto(b, position));
        }
    }
}
