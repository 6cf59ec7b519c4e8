package io.tamada.rest.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.testkit.internal.ManualTime;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class KeepAliveLimiterTest {

    private final ManualTime time = new ManualTime();
    private final KeepAliveLimiter connections = new KeepAliveLimiter(time, Duration.ofSeconds(30));

    private boolean admits(int port) {
        return connections.admits(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
    }

    @Test
    void keep_alive_connections_are_limited_until_idle_ones_expire() {
        for (int port = 1; port <= KeepAliveLimiter.CONNECTIONS_MAX; port++) {
            assertThat(admits(port)).isTrue();
        }
        assertThat(admits(1000)).isFalse();
        time.advance(Duration.ofSeconds(50));
        assertThat(admits(1)).as("one that is open already").isTrue();
        time.advance(Duration.ofSeconds(11));
        assertThat(admits(1000)).as("the others are closed by now").isTrue();
        assertThat(admits(1)).isTrue();
    }
}
