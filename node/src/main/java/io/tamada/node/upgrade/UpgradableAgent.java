package io.tamada.node.upgrade;

import io.tamada.dcs.upgrade.MemberCheck;
import io.tamada.ha.HaListener;
import io.tamada.ha.HaNode;
import io.tamada.ha.HaStatus;
import io.tamada.ha.JournalEntry;
import io.tamada.ha.OperatorRequest;
import io.tamada.ha.RecordedDecision;
import io.tamada.ha.dcs.DistributedConfigStore;
import io.tamada.ha.dcs.Subscription;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberSettings;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.port.Mailbox.WakeReason;
import io.tamada.ha.port.PeerClient;
import io.tamada.ha.time.TimeSource;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;

/// A member whose HA engine is replaced when its data is.
///
/// For a major upgrade the engine is terminated, and afterwards a new one starts. The failover
/// policy therefore knows nothing of upgrades, and remembers nothing of the old cluster. The
/// methods mean what those of `HaAgent` mean.
public final class UpgradableAgent implements HaNode {

    private static final System.Logger LOG = System.getLogger(UpgradableAgent.class.getName());

    private final MemberParts parts;
    private final UpgradeDriver driver;
    private final EngineSlot slot;
    private final Thread thread;
    private final CompletableFuture<Integer> ended = new CompletableFuture<>();

    /// Builds the first engine without starting it.
    public UpgradableAgent(MemberParts parts) {
        this.parts = parts;
        driver = new UpgradeDriver(parts);
        slot = driver.slot();
        thread = Thread.ofVirtual().name("tamada-upgrade").unstarted(this::run);
    }

    public void start() throws InterruptedException {
        driver.begin();
        thread.start();
    }

    private void run() {
        int code = 4;
        try {
            code = driver.run();
        } finally {
            for (Runnable closing :
                    List.<Runnable>of(
                            parts.peers()::close,
                            parts.store()::close,
                            parts.watchdog()::close,
                            parts.server()::forget)) {
                try {
                    closing.run();
                } catch (RuntimeException e) {
                    LOG.log(
                            System.Logger.Level.WARNING,
                            "Failed to close a component of the agent",
                            e);
                }
            }
            ended.complete(code);
        }
    }

    public void stop() {
        driver.leave();
    }

    /// Terminates the agent, after a shutdown that is in progress.
    public void close() {
        slot.engine().close();
        driver.abort();
    }

    public CompletionStage<Integer> ended() {
        return ended.minimalCompletionStage();
    }

    public void reload(MemberSettings member) {
        slot.reload(member);
    }

    /// Finds the obstacles to an upgrade of this member.
    public MemberCheck check(Path binDir) throws InterruptedException {
        ClusterView view = Objects.requireNonNullElse(status().view(), ClusterView.EMPTY);
        MemberStatus leader = view.leaderMember();
        parts.server().use(status().settings());
        return parts.disk()
                .check(
                        binDir,
                        view.members().keySet().stream()
                                .map(MemberName::value)
                                .collect(Collectors.toSet()),
                        leader == null || leader.name().equals(parts.name())
                                ? null
                                : leader.connUrl());
    }

    /// Whether this member could take over with the old version now.
    public boolean isWayBack() throws InterruptedException {
        try {
            return parts.disk().isWayBack();
        } catch (IOException e) {
            return false;
        }
    }

    @Override
    public HaStatus status() {
        return slot.status();
    }

    @Override
    public HaStatus freshStatus(Duration atMost) throws InterruptedException {
        return slot.suspension() == null ? slot.engine().freshStatus(atMost) : status();
    }

    @Override
    public HaStatus clusterStatus(Duration atMost) throws InterruptedException {
        return slot.suspension() == null ? slot.engine().clusterStatus(atMost) : status();
    }

    @Override
    public CompletionStage<OperatorRequest.Outcome> request(OperatorRequest request) {
        return slot.suspension() == null
                ? slot.engine().request(request)
                : CompletableFuture.completedStage(
                        new OperatorRequest.Outcome.Refused(
                                OperatorRequest.Reason.BUSY, "major upgrade already in progress"));
    }

    @Override
    public FailsafeReply failsafe(PeerClient.FailsafePing ping) {
        EngineSlot.Suspension suspension = slot.suspension();
        return suspension == null
                ? slot.engine().failsafe(ping)
                : suspension.standIn().failsafe(ping);
    }

    @Override
    public FailsafeReply vote(PeerClient.Candidacy candidacy) {
        EngineSlot.Suspension suspension = slot.suspension();
        return suspension == null ? slot.engine().vote(candidacy) : suspension.standIn().vote();
    }

    @Override
    public void wake(WakeReason reason) {
        slot.engine().wake(reason);
    }

    @Override
    public List<JournalEntry> journal(int most) {
        return slot.engine().journal(most);
    }

    @Override
    public List<RecordedDecision> recorded(int most) {
        return slot.engine().recorded(most);
    }

    @Override
    public Subscription listen(HaListener listener) {
        return slot.listen(listener);
    }

    @Override
    public DistributedConfigStore store() {
        return parts.store();
    }

    @Override
    public PeerClient peers() {
        return parts.peers();
    }

    @Override
    public TimeSource time() {
        return parts.time();
    }

    @Override
    public boolean isFenced() {
        return parts.watchdog().isFencing();
    }
}
