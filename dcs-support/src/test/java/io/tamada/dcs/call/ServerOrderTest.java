package io.tamada.dcs.call;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class ServerOrderTest {

    private static final List<String> ALL = List.of("a", "b", "c");
    private static final long SECOND = 1_000_000_000L;

    private final ServerOrder<String> order = new ServerOrder<>();

    @Test
    void theLastAnswerComesFirstAndTheLatestFailureLast() {
        order.leave("b");
        order.leave("a");
        assertThat(order.sort(ALL)).containsExactly("c", "b", "a");

        order.answered("a", 0, 1);
        assertThat(order.sort(ALL)).containsExactly("a", "c", "b");
    }

    @Test
    void aSlowServerIsLeftOnlyAfterTwiceItsResponseTime() {
        order.answered("a", 0, 4 * SECOND);

        assertThat(order.timedOut("a", 4 * SECOND, 6 * SECOND)).isFalse();
        assertThat(order.sort(ALL)).startsWith("a");

        assertThat(order.timedOut("a", 6 * SECOND, 13 * SECOND)).isTrue();
        assertThat(order.sort(ALL)).endsWith("a");
    }

    @Test
    void aTimeoutIsIgnoredIfTheServerHasAnsweredMeanwhile() {
        order.answered("a", 5 * SECOND, 5 * SECOND + 1);

        assertThat(order.timedOut("a", 0, 10 * SECOND)).isFalse();
        assertThat(order.sort(ALL)).startsWith("a");
    }

    @Test
    void requestsThatTimeOutTogetherReplaceTheConnectionOnce() {
        assertThat(order.timedOut("a", 0, 10 * SECOND)).isTrue();
        assertThat(order.timedOut("a", 3 * SECOND, 13 * SECOND)).isFalse();
    }
}
