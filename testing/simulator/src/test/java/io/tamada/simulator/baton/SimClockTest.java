package io.tamada.simulator.baton;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.dcs.DistributedConfigStore;
import io.tamada.ha.dcs.LeaseRequest;
import io.tamada.ha.dcs.LeaseResult;
import io.tamada.ha.dcs.internal.LeaseKeeper;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.time.Deadline;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class SimClockTest {

    private static final long SECOND = 1_000_000_000L;
    private static final Duration TTL = Duration.ofSeconds(30);

    private final BatonScheduler scheduler = new BatonScheduler(7);
    private final SimClock clock = new SimClock(scheduler, 0);
    private final LeaseKeeper keeper = new LeaseKeeper(slowStore(), clock, TTL);
    private final List<String> results = new ArrayList<>();

    /// A timeout by the real clock would make a run depend on the load of the host.
    @Test
    void the_wait_for_another_lease_request_ends_in_virtual_time() {
        requestAt(0, 60);
        requestAt(1, 2);
        requestAt(4, 60);
        scheduler.runUntil(100 * SECOND);
        assertThat(results)
                .containsExactly("Unknown after 3 s", "Refused after 10 s", "Refused after 20 s");
    }

    private void requestAt(long second, long timeoutSeconds) {
        scheduler.at(
                second * SECOND,
                () -> scheduler.process("agent").start("loop", () -> request(timeoutSeconds)));
    }

    private void request(long timeoutSeconds) {
        var request = new LeaseRequest(MemberName.of("a"), TTL, LeaseRequest.Mode.IF_FREE);
        try {
            LeaseResult result =
                    keeper.acquire(
                            request, Deadline.after(clock, Duration.ofSeconds(timeoutSeconds)));
            results.add(
                    result.getClass().getSimpleName() + " after " + clock.nanos() / SECOND + " s");
        } catch (InterruptedException e) {
            results.add("interrupted");
        }
    }

    /// Refuses every request after ten seconds.
    private DistributedConfigStore slowStore() {
        Class<?>[] types = {DistributedConfigStore.class};
        return (DistributedConfigStore)
                Proxy.newProxyInstance(
                        types[0].getClassLoader(),
                        types,
                        (_, _, _) -> {
                            Reply.pause(scheduler, 10 * SECOND);
                            return new LeaseResult.Refused("taken");
                        });
    }
}
