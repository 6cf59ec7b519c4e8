package io.tamada.rest;

import io.tamada.ha.HaEvent;
import io.tamada.ha.HaListener;
import io.tamada.ha.HaNode;
import io.tamada.ha.HaStatus;
import io.tamada.ha.JournalEntry;
import io.tamada.ha.OperatorRequest;
import io.tamada.ha.dcs.DistributedConfigStore;
import io.tamada.ha.dcs.ReadResult;
import io.tamada.ha.dcs.Subscription;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.Peer;
import io.tamada.ha.model.PeerAnswer;
import io.tamada.ha.port.Mailbox.WakeReason;
import io.tamada.ha.port.PeerClient;
import io.tamada.ha.port.internal.NoPeers;
import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.TimeSource;
import io.tamada.testkit.internal.InMemoryStore;
import io.tamada.testkit.internal.ManualTime;
import io.tamada.testkit.internal.StoreFaults;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// A member without an HA engine. The test sets its status, its DCS is in memory, and its clock
/// advances only when something waits.
public final class FakeNode implements HaNode {

    final ManualTime time = new ManualTime();
    volatile BooleanSupplier applied = () -> true;
    final StoreFaults faults = new StoreFaults();
    final InMemoryStore keys = new InMemoryStore(time);
    volatile DistributedConfigStore store;
    final List<OperatorRequest> requests = new CopyOnWriteArrayList<>();
    final List<WakeReason> wakes = new CopyOnWriteArrayList<>();
    final List<HaListener> listeners = new CopyOnWriteArrayList<>();
    final List<PeerClient.FailsafePing> pings = new CopyOnWriteArrayList<>();
    final List<PeerClient.Candidacy> candidacies = new CopyOnWriteArrayList<>();
    final List<String> relayed = new CopyOnWriteArrayList<>();
    final List<JournalEntry> journal = new ArrayList<>();
    final Map<MemberName, PeerAnswer> peerAnswers = new HashMap<>();
    volatile HaStatus status;
    volatile boolean terminating;

    /// The status documents of other members, by member name and path.
    final Map<String, String> documents = new ConcurrentHashMap<>();

    /// What another look would find; null for nothing new.
    volatile @Nullable HaStatus unseen;

    volatile Runnable whileProbing = () -> {};

    volatile Function<OperatorRequest, CompletionStage<OperatorRequest.Outcome>> engine =
            _ -> CompletableFuture.completedFuture(new OperatorRequest.Outcome.Done());

    /// Ends the task of the last request.
    volatile Consumer<OperatorRequest.Outcome> endTask = _ -> {};

    volatile FailsafeReply failsafeReply = new FailsafeReply.Off();
    volatile Runnable onWake = this::look;
    volatile Runnable onForward = () -> {};

    public FakeNode() {
        status = Statuses.primary().at(time).build();
        store = keys.dcs(status.member().name(), Duration.ofSeconds(30), time.jumping(), faults);
    }

    /// Puts what the store says into the status, as a turn of the engine does.
    synchronized void look() {
        try {
            if (store.read(Deadline.after(time, Duration.ofSeconds(1)))
                    instanceof ReadResult.Seen(var view)) {
                status = Statuses.of(status).at(time).view(view).build();
            }
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public boolean isTerminating() {
        return terminating;
    }

    @Override
    public HaStatus status() {
        return status;
    }

    @Override
    public HaStatus freshStatus(Duration atMost) {
        whileProbing.run();
        HaStatus found = unseen;
        if (found != null) {
            status = found;
        }
        return status;
    }

    @Override
    public CompletionStage<OperatorRequest.Outcome> request(
            OperatorRequest request, Consumer<OperatorRequest.Outcome> taskEnded) {
        endTask = taskEnded;
        requests.add(request);
        return engine.apply(request);
    }

    @Override
    public FailsafeReply failsafe(PeerClient.FailsafePing ping) {
        pings.add(ping);
        return failsafeReply;
    }

    @Override
    public FailsafeReply vote(PeerClient.Candidacy candidacy) {
        candidacies.add(candidacy);
        return failsafeReply;
    }

    @Override
    public void wake(WakeReason reason) {
        wakes.add(reason);
        onWake.run();
    }

    @Override
    public List<JournalEntry> journal(int most) {
        return journal.subList(Math.max(0, journal.size() - most), journal.size());
    }

    @Override
    public Subscription listen(HaListener listener) {
        listeners.add(listener);
        return () -> listeners.remove(listener);
    }

    /// The number of event streams. The server itself is the first listener.
    int streams() {
        return listeners.size() - 1;
    }

    void publishEvent(HaEvent event) {
        listeners.forEach(listener -> listener.on(event));
    }

    @Override
    public DistributedConfigStore store() {
        return store;
    }

    @Override
    public PeerClient peers() {
        return new Peers();
    }

    private final class Peers extends NoPeers implements MemberRelay {
        @Override
        public MemberRelay toOtherGroup() {
            return (to, method, path, body, by) ->
                    forward(to, method, " in another group " + path, body, by);
        }

        @Override
        public Reply forward(
                Peer to, String method, String path, @Nullable String body, Deadline by) {
            relayed.add(to.name() + " " + method + " " + path + " " + body);
            onForward.run();
            String document = documents.get(to.name() + path);
            if (document != null) {
                return new Reply.Answered(200, "application/json", document);
            }
            return to.apiUrl().contains(":1/")
                    ? new Reply.NoMemberResponse("not there")
                    : new Reply.Answered(200, "text/plain", "restarted successfully");
        }

        @Override
        public Map<MemberName, PeerAnswer> ask(Collection<Peer> peers, Deadline by) {
            Map<MemberName, PeerAnswer> result = new HashMap<>();
            for (Peer peer : peers) {
                result.put(
                        peer.name(),
                        peerAnswers.getOrDefault(peer.name(), new PeerAnswer.Silent("not there")));
            }
            return result;
        }
    }

    @Override
    public TimeSource time() {
        return time;
    }

    @Override
    public boolean hasApplied(HaStatus seen) {
        return applied.getAsBoolean();
    }

    @Override
    public Optional<Boolean> isServerOutdated() {
        return Optional.of(false);
    }
}
