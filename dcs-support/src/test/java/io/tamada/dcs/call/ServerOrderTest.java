package io.tamada.dcs.call;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class ServerOrderTest {

    private static final List<String> ALL = List.of("a", "b", "c");
    private static final long SECOND = 1_000_000_000L;

    private final ServerOrder<String> order = new ServerOrder<>();

    @Test
    void the_last_server_to_respond_is_first_and_the_last_to_fail_is_last() {
        order.markFailed("b");
        order.markFailed("a");
        assertThat(order.sort(ALL)).containsExactly("c", "b", "a");

        order.recordResponse("a", 0, 1);
        assertThat(order.sort(ALL)).containsExactly("a", "c", "b");
    }

    @Test
    void a_slow_server_is_marked_failed_only_after_twice_its_response_time() {
        order.recordResponse("a", 0, 4 * SECOND);

        assertThat(order.recordTimeout("a", 4 * SECOND, 6 * SECOND)).isFalse();
        assertThat(order.sort(ALL)).startsWith("a");

        assertThat(order.recordTimeout("a", 6 * SECOND, 13 * SECOND)).isTrue();
        assertThat(order.sort(ALL)).endsWith("a");
    }

    @Test
    void a_timeout_is_ignored_if_the_server_has_answered_meanwhile() {
        order.recordResponse("a", 5 * SECOND, 5 * SECOND + 1);

        assertThat(order.recordTimeout("a", 0, 10 * SECOND)).isFalse();
        assertThat(order.sort(ALL)).startsWith("a");
    }

    @Test
    void requests_that_time_out_together_replace_the_connection_once() {
        assertThat(order.recordTimeout("a", 0, 10 * SECOND)).isTrue();
        assertThat(order.recordTimeout("a", 3 * SECOND, 13 * SECOND)).isFalse();
    }
}
