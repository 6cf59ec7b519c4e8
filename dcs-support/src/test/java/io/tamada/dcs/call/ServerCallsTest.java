package io.tamada.dcs.call;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dcs.call.AttemptOutcome.Kind;
import io.tamada.dcs.call.ServerCalls.Result;
import io.tamada.dcs.call.ServerCalls.RetryPolicy;
import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.SystemTime;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class ServerCallsTest {

    private final ServerOrder<String> order = new ServerOrder<>();
    private final List<String> sent = new CopyOnWriteArrayList<>();
    private final List<String> reconnected = new CopyOnWriteArrayList<>();
    private final CountDownLatch testEnded = new CountDownLatch(1);
    private volatile List<String> all = List.of("a", "b");

    private final ServerCalls<String> calls =
            new ServerCalls<>(
                    new ServerCalls.Servers<>() {
                        @Override
                        public List<String> inOrder(Deadline by) {
                            return order.sort(all);
                        }

                        @Override
                        public void reconnect(String server) {
                            reconnected.add(server);
                        }
                    },
                    order,
                    Duration.ofMillis(200));

    @AfterEach
    void endAttempts() {
        testEnded.countDown();
    }

    private interface Server {
        AttemptOutcome<String> respond(String name) throws InterruptedException;
    }

    private static Deadline within(int seconds) {
        return Deadline.after(new SystemTime(), Duration.ofSeconds(seconds));
    }

    private Result<String> call(RetryPolicy repeat, int seconds, Server servers)
            throws InterruptedException {
        return calls.call(
                repeat,
                within(seconds),
                (server, permit) -> {
                    if (!permit.take()) {
                        return AttemptOutcome.noResponse(Kind.REJECTED, "not sent");
                    }
                    sent.add(server);
                    return servers.respond(server);
                });
    }

    private AttemptOutcome<String> never() throws InterruptedException {
        testEnded.await();
        return AttemptOutcome.noResponse(Kind.TIMED_OUT, "timed out");
    }

    @Test
    void another_server_is_used_and_preferred_when_one_does_not_respond() throws Exception {
        Result<String> result =
                call(
                        RetryPolicy.HARMLESS,
                        60,
                        name -> name.equals("a") ? never() : AttemptOutcome.answered(name));

        assertThat(result.response()).isEqualTo("b");
        assertThat(order.sort(all)).startsWith("b");
    }

    @Test
    void a_new_address_is_tried_while_the_old_one_is_waited_for() throws Exception {
        all = List.of("old");
        Result<String> result =
                call(
                        RetryPolicy.HARMLESS,
                        60,
                        name -> {
                            all = List.of("new");
                            return name.equals("old") ? never() : AttemptOutcome.answered(name);
                        });

        assertThat(result.response()).isEqualTo("new");
    }

    @Test
    void a_write_without_a_response_is_not_sent_again() throws Exception {
        Result<String> result = call(RetryPolicy.NEVER, 2, _ -> never());

        assertThat(result.response()).isNull();
        assertThat(result.copies()).isOne();
        assertThat(sent).hasSize(1);
        assertThat(reconnected).containsAll(sent);
    }

    @ParameterizedTest
    @EnumSource(names = {"FAILED", "UNSUITABLE", "TIMED_OUT"})
    void a_write_that_may_have_been_applied_is_not_sent_again(Kind kind) throws Exception {
        Result<String> result =
                call(RetryPolicy.NEVER, 60, _ -> AttemptOutcome.noResponse(kind, "lost"));

        assertThat(result).isEqualTo(new Result<String>(null, "lost", 1));
        assertThat(sent).hasSize(1);
    }

    @Test
    void a_rejection_does_not_hide_that_a_later_write_may_have_been_applied() throws Exception {
        Result<String> result =
                call(
                        RetryPolicy.NEVER,
                        2,
                        _ ->
                                sent.size() == 1
                                        ? AttemptOutcome.error(Kind.REJECTED, "busy", "busy")
                                        : never());

        assertThat(result.response()).isNull();
        assertThat(result.copies()).isOne();
    }

    @Test
    void of_two_servers_that_connect_only_the_first_gets_a_write() throws Exception {
        CountDownLatch secondHasSent = new CountDownLatch(1);
        CompletableFuture<Boolean> firstMaySend = new CompletableFuture<>();
        Result<String> result =
                calls.call(
                        RetryPolicy.NEVER,
                        within(60),
                        (server, permit) -> {
                            if (server.equals("a")) {
                                secondHasSent.await();
                                firstMaySend.complete(permit.take());
                                return AttemptOutcome.noResponse(Kind.REJECTED, "not sent");
                            }
                            assertThat(permit.take()).isTrue();
                            secondHasSent.countDown();
                            var _ = firstMaySend.join();
                            return AttemptOutcome.answered(server);
                        });

        assertThat(result).isEqualTo(new Result<>("b", "", 1));
        assertThat(firstMaySend).isCompletedWithValue(false);
    }

    @Test
    void nothing_is_sent_after_the_call_has_returned() throws Exception {
        all = List.of("a");
        CompletableFuture<ServerCalls.Permit> connecting = new CompletableFuture<>();
        Result<String> result =
                calls.call(
                        RetryPolicy.NEVER,
                        within(1),
                        (_, permit) -> {
                            connecting.complete(permit);
                            return never();
                        });

        assertThat(result.copies()).isZero();
        assertThat(connecting.get().take()).isFalse();
    }

    @Test
    void servers_that_cannot_serve_the_call_are_asked_once() throws Exception {
        Result<String> result =
                call(
                        RetryPolicy.HARMLESS,
                        600,
                        _ -> AttemptOutcome.error(Kind.UNSUITABLE, "404", "no API"));

        assertThat(result.response()).isEqualTo("404");
        assertThat(sent).containsExactlyInAnyOrder("a", "b");
    }
}
