package io.tamada.rest.endpoint;

import io.tamada.ha.HaNode;
import io.tamada.ha.HaStatus;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.port.PlatformThreads;
import io.tamada.operations.protocol.JsonBinding;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// The members' WAL positions over the last hour, as seen by this member. Sampled every 10 seconds
/// and kept in memory.
public final class Trend implements AutoCloseable {

    private static final int EVERY_SECONDS = 10;
    private static final int SAMPLES_MAX = 360;

    /// @param leader null if there was no leader
    /// @param position the primary's last published position
    /// @param members the positions by member name; omits members that published none
    private record Sample(
            Instant at, @Nullable String leader, Lsn position, Map<String, Lsn> members) {}

    private record Document(int everySeconds, Deque<Sample> samples) {}

    private final Deque<Sample> samples = new ArrayDeque<>();
    private final CountDownLatch closed = new CountDownLatch(1);
    private final HaNode node;

    public Trend(HaNode node) {
        this.node = node;
        Thread _ = PlatformThreads.start("rest-trend", this::sampleUntilClosed);
    }

    private void sampleUntilClosed() {
        try {
            do {
                recordSample(node.status(), node.time().wall());
            } while (!closed.await(EVERY_SECONDS, TimeUnit.SECONDS));
        } catch (InterruptedException e) {
            // The thread is interrupted only to stop it.
        }
    }

    public synchronized void recordSample(HaStatus status, Instant at) {
        ClusterView view = status.view();
        if (view == null) {
            return;
        }
        Map<String, Lsn> members = new TreeMap<>();
        view.members()
                .forEach((name, member) -> {
                    if (member.position() != null) {
                        members.put(name.value(), member.position());
                    }
                });
        String leader = Objects.toString(view.leaderName(), null);
        samples.addLast(new Sample(at, leader, view.status().optime(), members));
        if (samples.size() > SAMPLES_MAX) {
            samples.removeFirst();
        }
    }

    /// Returns the positions in bytes, oldest sample first.
    public synchronized Map<String, @Nullable Object> document() {
        return JsonBinding.write(new Document(EVERY_SECONDS, samples));
    }

    @Override
    public void close() {
        closed.countDown();
    }
}
