package io.tamada.dcs.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.dcs.WakeUps.Hint;
import io.tamada.ha.time.Deadline;
import io.tamada.testkit.internal.Eventually;
import io.tamada.testkit.internal.Waiter;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/// The hints that a watch delivers when the Raft leader is lost and returns.
class ChangeWatchTest {

    /// Somewhere on the network. It answers when its wait is over, since nothing ever changes; what
    /// it says at the deadline comes too late.
    private static final class Leader implements RaftRequestSender {
        private boolean there = true;

        @Override
        public synchronized RaftReply send(RaftRequest ask, Deadline by)
                throws InterruptedException {
            RaftRequest.Await question = (RaftRequest.Await) ask;
            boolean asked = there;
            int millis = question.revision() < 0 ? 0 : question.millis();
            Deadline over = asked ? by.within(Duration.ofMillis(millis)) : by;
            while (there == asked && !over.hasPassed()) {
                wait(over.remaining().toMillis() + 1);
            }
            return asked && there && !by.hasPassed()
                    ? new RaftReply.Changes(7, List.of())
                    : new RaftReply.Failed("nobody answers");
        }

        synchronized void is(boolean present) {
            there = present;
            notifyAll();
        }
    }

    @Test
    void a_watch_pauses_between_failed_requests() throws Exception {
        AtomicInteger asked = new AtomicInteger();
        RaftRequestSender closed =
                (_, _) -> {
                    asked.incrementAndGet();
                    return new RaftReply.Failed("this node is closed");
                };
        try (ChangeWatch watch = new ChangeWatch(closed, RaftGroup.PATHS, RaftGroup.TIME)) {
            watch.add(_ -> {});
            long second = RaftGroup.TIME.nanos() + Duration.ofSeconds(1).toNanos();
            Waiter.sleeping(RaftGroup.TIME).pause(second);
            assertThat(asked.get()).isBetween(1, 100);
        }
    }

    @Test
    void a_returning_leader_is_noticed_without_a_change() {
        Leader leader = new Leader();
        Set<Hint> heard = ConcurrentHashMap.newKeySet();
        try (ChangeWatch watch = new ChangeWatch(leader, RaftGroup.PATHS, RaftGroup.TIME)) {
            watch.add(heard::add);
            for (boolean there : new boolean[] {true, false, true}) {
                leader.is(there);
                Eventually.await("it is heard", () -> heard.remove(Hint.CONNECTION));
            }
        }
    }
}
