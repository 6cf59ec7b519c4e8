package io.tamada.dcs.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.time.Deadline;
import io.tamada.testkit.internal.Eventually;
import io.tamada.testkit.internal.ManualTime;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class DiscoveryTest {

    private static final Endpoint ONE = new Endpoint("one", 2379);
    private static final Endpoint TWO = new Endpoint("two", 2379);
    private static final Endpoint THREE = new Endpoint("three", 2379);

    private final ManualTime time = new ManualTime();
    private final EtcdServers servers = new EtcdServers(List.of(ONE), false, time);
    private final Discovery discovery = new Discovery(servers, true, time);

    private void answered(Endpoint server, Discovery.MemberList list) throws InterruptedException {
        discovery.recordResponse(server, list, Deadline.after(time, Duration.ofMillis(10)));
    }

    private void awaitLearned(Endpoint from, Endpoint member) {
        Eventually.await(
                member + " is known",
                () -> {
                    answered(from, _ -> List.of("http://" + member));
                    return servers.inOrder().contains(member);
                });
    }

    @Test
    void a_list_that_takes_longer_than_the_call_is_still_used() throws Exception {
        CountDownLatch callEnded = new CountDownLatch(1);
        answered(
                ONE,
                _ -> {
                    callEnded.await();
                    return List.of("http://two:2379");
                });
        callEnded.countDown();
        Eventually.await("the list arrives", () -> servers.inOrder().contains(TWO));
    }

    @Test
    void a_failed_request_is_retried_long_before_the_next_refresh() {
        AtomicInteger requests = new AtomicInteger();
        Discovery.MemberList failsOnce =
                _ -> requests.getAndIncrement() == 0 ? List.of() : List.of("http://two:2379");
        long start = time.nanos();
        Eventually.await(
                "the second request succeeds",
                () -> {
                    answered(ONE, failsOnce);
                    time.advance(Duration.ofMillis(500));
                    return servers.inOrder().contains(TWO);
                });
        assertThat(requests).hasValue(2);
        assertThat(Duration.ofNanos(time.nanos() - start)).isLessThan(Discovery.REFRESH_INTERVAL);
    }

    @Test
    void the_list_is_refreshed_periodically() {
        awaitLearned(ONE, TWO);
        time.advance(Discovery.REFRESH_INTERVAL);
        awaitLearned(ONE, THREE);
        assertThat(servers.inOrder()).containsExactly(ONE, THREE);
    }

    @Test
    void the_list_is_refreshed_when_another_server_takes_over() {
        awaitLearned(ONE, TWO);
        time.advance(Discovery.RETRY_INTERVAL);
        awaitLearned(TWO, THREE);
    }
}
