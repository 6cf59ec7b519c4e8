package io.tamada.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;

class ApiThreadsTest {

    private final ApiThreads threads = new ApiThreads();

    @Test
    void a_call_runs_on_a_thread_of_the_node() throws InterruptedException {
        assertThat(threads.call(RuntimeException.class, () -> Thread.currentThread().getName()))
                .isEqualTo("tamada-api");
    }

    @Test
    void the_caller_gets_the_failure() {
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
    void an_interrupt_reaches_the_call() {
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
