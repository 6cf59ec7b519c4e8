package io.tamada.node.upgrade;

import io.tamada.dcs.upgrade.UpgradeCodec;
import io.tamada.dcs.upgrade.UpgradeRecord;
import io.tamada.ha.dcs.DcsCapabilities;
import io.tamada.ha.dcs.DcsEntry;
import io.tamada.ha.dcs.DcsKey;
import io.tamada.ha.dcs.DistributedConfigStore;
import io.tamada.ha.dcs.LeaseGrant;
import io.tamada.ha.dcs.LeaseRenewal;
import io.tamada.ha.dcs.LeaseRequest;
import io.tamada.ha.dcs.LeaseResult;
import io.tamada.ha.dcs.Precondition;
import io.tamada.ha.dcs.ReadResult;
import io.tamada.ha.dcs.Subscription;
import io.tamada.ha.dcs.WakeUps;
import io.tamada.ha.dcs.WriteResult;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberRole;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.Peer;
import io.tamada.ha.model.PeerAnswer;
import io.tamada.ha.model.PostgresState;
import io.tamada.ha.model.Problem;
import io.tamada.ha.model.Versioned;
import io.tamada.ha.port.PeerClient;
import io.tamada.ha.port.Watchdog;
import io.tamada.ha.time.Deadline;
import io.tamada.pg.upgrade.LocalUpgrade;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The components as one engine gets them. It cannot close them, because the next engine needs them
/// too, and it sees nothing of a version that is not its own.
final class Lent {

    private Lent() {}

    /// Withholds every view that the engine must not act on. An engine therefore never acquires the
    /// lease during an upgrade, or for data of the wrong version.
    static final class Store implements DistributedConfigStore {

        private final DistributedConfigStore store;
        private final MemberName me;
        private final LocalUpgrade disk;
        private final Runnable recordChanged;
        private volatile @Nullable Versioned<ConfigDocument> stored;
        private volatile @Nullable UpgradeRecord record;

        /// The phase and the cluster for which the local data has been found fit.
        private volatile String admitted = "";

        Store(
                DistributedConfigStore store,
                MemberName me,
                LocalUpgrade disk,
                Runnable recordChanged) {
            this.store = store;
            this.me = me;
            this.disk = disk;
            this.recordChanged = recordChanged;
        }

        boolean isOutsider(MemberName name) {
            UpgradeRecord known = record;
            return known != null && !name.equals(me) && known.isOutsider(name);
        }

        private ReadResult gated(ReadResult result, Deadline by) throws InterruptedException {
            if (!(result instanceof ReadResult.Seen(ClusterView view))) {
                return result;
            }
            if (!Objects.equals(view.upgrade(), stored)) {
                record = UpgradeCodec.decode(view);
                stored = view.upgrade();
                recordChanged.run();
            }
            UpgradeRecord known = record;
            if (known == null) {
                return result;
            }
            try {
                String asked = Recollection.step(known) + " " + view.systemId();
                if (!asked.equals(admitted)
                        && !UpgradeRules.engineMayRun(known, view, disk.state())) {
                    // The engine is about to be terminated. Meanwhile it must not react to an
                    // outage.
                    recordChanged.run();
                    Thread.sleep(by.remaining());
                    return new ReadResult.Unknown("a major upgrade is in progress");
                }
                admitted = asked;
            } catch (IOException e) {
                return new ReadResult.Unknown(
                        "could not read the state of the major upgrade: " + e);
            }
            List<MemberStatus> outsiders =
                    view.members().values().stream()
                            .filter(member -> isOutsider(member.name()))
                            .map(Store::withoutData)
                            .toList();
            return outsiders.isEmpty()
                    ? result
                    : new ReadResult.Seen(view.toBuilder().members(outsiders).build());
        }

        private static MemberStatus withoutData(MemberStatus member) {
            Map<String, @Nullable Object> extra = new LinkedHashMap<>(member.extra().root());
            extra.keySet().removeAll(List.of(MemberStatus.DATA_TIMELINE, MemberStatus.LINEAGE));
            return member.toBuilder()
                    .state(PostgresState.STOPPED)
                    .role(MemberRole.UNINITIALIZED)
                    .position(null)
                    .received(null)
                    .replayed(null)
                    .replicationState(null)
                    .timeline(null)
                    .extra(ConfigDocument.of(extra))
                    .build();
        }

        @Override
        public ReadResult read(Deadline by) throws InterruptedException {
            return gated(store.read(by), by);
        }

        @Override
        public ReadResult readRecent(Deadline by) throws InterruptedException {
            return gated(store.readRecent(by), by);
        }

        @Override
        public DcsCapabilities capabilities() {
            return store.capabilities();
        }

        @Override
        public WriteResult write(DcsEntry entry, Precondition when, Deadline by)
                throws InterruptedException {
            return store.write(entry, when, by);
        }

        @Override
        public WriteResult delete(DcsKey key, Precondition when, Deadline by)
                throws InterruptedException {
            return store.delete(key, when, by);
        }

        @Override
        public LeaseResult acquireLeader(LeaseRequest request, Deadline by)
                throws InterruptedException {
            return store.acquireLeader(request, by);
        }

        @Override
        public LeaseResult renewLeader(LeaseRenewal renewal, Deadline by)
                throws InterruptedException {
            return store.renewLeader(renewal, by);
        }

        @Override
        public WriteResult releaseLeader(LeaseGrant held, Deadline by) throws InterruptedException {
            return store.releaseLeader(held, by);
        }

        @Override
        public WriteResult keepSession(Duration ttl, Deadline by) throws InterruptedException {
            return store.keepSession(ttl, by);
        }

        @Override
        public WriteResult deleteCluster(Deadline by) throws InterruptedException {
            return store.deleteCluster(by);
        }

        @Override
        public List<Problem> problems() {
            return store.problems();
        }

        @Override
        public Subscription watch(WakeUps wakeUps) {
            return store.watch(wakeUps);
        }

        @Override
        public void close() {}
    }

    /// Drops the answers of members with data of the other version, whose timelines cannot be
    /// compared.
    record Peers(PeerClient peers, Store store) implements PeerClient {

        @Override
        public Map<MemberName, PeerAnswer> ask(Collection<Peer> asked, Deadline by)
                throws InterruptedException {
            Map<MemberName, PeerAnswer> answers = new HashMap<>();
            asked.stream()
                    .map(Peer::name)
                    .filter(store::isOutsider)
                    .forEach(name ->
                            answers.put(
                                    name,
                                    new PeerAnswer.Silent(
                                            "it has data of another major version", true)));
            answers.putAll(
                    peers.ask(
                            answers.isEmpty()
                                    ? asked
                                    : asked.stream()
                                            .filter(peer -> !answers.containsKey(peer.name()))
                                            .toList(),
                            by));
            return answers;
        }

        @Override
        public Map<MemberName, Consent> failsafe(
                FailsafePing ping, Collection<Peer> asked, Deadline by)
                throws InterruptedException {
            return peers.failsafe(ping, asked, by);
        }

        @Override
        public Map<MemberName, Consent> votes(
                Candidacy candidacy, Collection<Peer> asked, Deadline by)
                throws InterruptedException {
            return peers.votes(candidacy, asked, by);
        }

        @Override
        public boolean isAlive(Peer peer, Deadline by) throws InterruptedException {
            return peers.isAlive(peer, by);
        }

        @Override
        public void keepWarm(Collection<Peer> known) {
            peers.keepWarm(known);
        }

        @Override
        public void close() {}
    }

    record Guard(Watchdog watchdog) implements Watchdog {

        @Override
        public boolean activate(Duration ttl, Duration loopWait) {
            return watchdog.activate(ttl, loopWait);
        }

        @Override
        public void keepAlive(long edgeNanos) {
            watchdog.keepAlive(edgeNanos);
        }

        @Override
        public void engineTurns() {
            watchdog.engineTurns();
        }

        @Override
        public @Nullable Long inheritedUntilNanos() {
            return watchdog.inheritedUntilNanos();
        }

        @Override
        public void disable() {
            watchdog.disable();
        }

        @Override
        public boolean isHealthy() {
            return watchdog.isHealthy();
        }

        @Override
        public boolean isFencing() {
            return watchdog.isFencing();
        }

        @Override
        public void close() {}
    }
}
