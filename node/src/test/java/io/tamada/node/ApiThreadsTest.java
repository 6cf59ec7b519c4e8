package io.tamada.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;

class ApiThreadsTest {

    private final ApiThreads threads = new ApiThreads();

    @Test
    void aCallRunsOnAThreadOfTheNode() throws InterruptedException {
        assertThat(threads.call(RuntimeException.class, () -> Thread.currentThread().getName()))
                .isEqualTo("tamada-api");
    }

    @Test
    void theCallerGetsTheFailure() {
        NodeException refusal = new NodeException("refused");
        assertThatThrownBy(() ->
                        threads.callUninterruptibly(
                                NodeException.class,
                                () -> {
                                    throw refusal;
                                }))
                .isSameAs(refusal);
    }

    @Test
    void anInterruptReachesTheCall() {
        Thread.currentThread().interrupt();
        assertThatThrownBy(() ->
                        threads.call(
                                RuntimeException.class,
                                () -> {
                                    new CountDownLatch(1).await();
                                    return true;
                                }))
                .isInstanceOf(InterruptedException.class);
        assertThat(Thread.interrupted()).isFalse();
    }
}
