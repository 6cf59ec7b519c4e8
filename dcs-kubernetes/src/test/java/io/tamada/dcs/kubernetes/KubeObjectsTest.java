package io.tamada.dcs.kubernetes;

import static io.tamada.dcs.kubernetes.ScriptedApi.list;
import static io.tamada.dcs.kubernetes.ScriptedApi.object;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dcs.kubernetes.ScriptedApi.Reply;
import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.SystemTime;
import io.tamada.ha.time.TimeSource;
import io.tamada.testkit.internal.Eventually;
import io.tamada.testkit.internal.ManualTime;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Caching, watching and editing objects, against a scripted API server.
class KubeObjectsTest {

    private static final TimeSource TIME = new SystemTime();

    private final ManualTime clock = new ManualTime();
    private final AtomicReference<Consumer<ObjectCache>> listener = new AtomicReference<>(_ -> {});
    private ScriptedApi server;
    private KubernetesApi api;
    private KubeObjects objects;

    @BeforeEach
    void start() throws IOException {
        server = new ScriptedApi();
        api = ScriptedApi.client(server.port());
        objects =
                new KubeObjects(
                        api,
                        new KubeObjects.Kind(
                                "default",
                                "configmaps",
                                "ConfigMap",
                                Map.of("application", "tamada")),
                        new KubeObjects.Listener() {
                            @Override
                            public void changed(ObjectCache now) {
                                listener.get().accept(now);
                            }

                            @Override
                            public void connectionChanged() {
                                // Not of interest here.
                            }
                        },
                        clock);
    }

    @AfterEach
    void stop() {
        objects.close();
        api.close();
        server.close();
    }

    private static Deadline soon() {
        return Deadline.after(TIME, Eventually.scaled(Duration.ofSeconds(10)));
    }

    private static ObjectEdit change(String value) {
        return ObjectEdit.Put.of(Map.of("value", value), true);
    }

    /// The listener judges how long a leader's record has stood. Who saw the record that was just
    /// renewed and asked about the one before would take a lease that is held.
    @Test
    void an_edit_uses_an_object_only_after_the_listener_has_processed_it() throws Exception {
        server.says(asked ->
                Reply.of(
                        asked.equals("GET a")
                                ? object("a", 5, "x")
                                : list(5, object("a", 5, "x"))));
        AtomicBoolean heard = new AtomicBoolean();
        CompletableFuture<Boolean> decided = new CompletableFuture<>();
        ObjectEdit.EditFunction author =
                _ -> {
                    decided.complete(heard.get());
                    return new ObjectEdit.Refuse("looked at");
                };
        listener.set(_ -> {
            Thread other =
                    Thread.ofPlatform()
                            .start(() -> {
                                try {
                                    objects.edit("a", author, soon());
                                } catch (InterruptedException e) {
                                    decided.completeExceptionally(e);
                                }
                            });
            Eventually.await(
                    "the other waits, or has decided",
                    () -> decided.isDone() || other.getState() == Thread.State.BLOCKED);
            heard.set(true);
        });
        assertThat(objects.list(soon())).isNull();
        assertThat(decided.get(30, TimeUnit.SECONDS)).isTrue();
    }

    /// The leader hears of its own renewals, so it notices when it would hear of nothing else
    /// either.
    @Test
    void a_watch_is_not_live_until_it_delivers_our_own_change() throws Exception {
        server.says(asked ->
                Reply.of(
                        asked.equals("PATCH a")
                                ? object("a", 6, "y")
                                : list(5, object("a", 5, "x"))));
        assertThat(objects.list(soon())).isNull();
        objects.startWatch();
        Eventually.await("it watches", objects::isLive);
        assertThat(objects.edit("a", _ -> change("y"), soon()))
                .isInstanceOf(ObjectEdit.Result.Done.class);
        assertThat(objects.isLive()).isFalse();
        server.tell("MODIFIED", object("a", 6, "y"));
        Eventually.await("it is heard", objects::isLive);
    }

    /// Otherwise a single list would make up for it once, and nothing would be heard again.
    @Test
    void a_watch_that_misses_a_listed_change_is_replaced() throws Exception {
        server.says(_ -> Reply.of(list(5, object("a", 5, "x"))));
        objects.startWatch();
        Eventually.await("it watches", objects::isLive);
        server.says(_ -> Reply.of(list(7, object("a", 7, "y"))));
        assertThat(objects.list(soon())).isNull();
        assertThat(objects.isLive()).isFalse();
        assertThat(server.watches()).hasSize(1);
        clock.advance(Duration.ofSeconds(5));
        Eventually.await("there is another one", objects::isLive);
        assertThat(isWatchedFrom(7)).isTrue();
    }

    /// An administrator has restored a backup of the API server's data.
    @Test
    void the_cache_follows_a_server_whose_versions_went_backwards() throws Exception {
        server.says(_ -> Reply.of(list(50, object("a", 40, "late"), object("b", 50, "late"))));
        assertThat(objects.list(soon())).isNull();
        objects.startWatch();
        Eventually.await("it watches", () -> isWatchedFrom(50));

        server.says(_ -> Reply.of(list(7, object("a", 3, "early"))));
        assertThat(objects.list(soon())).isNull();
        assertThat(
                        objects.cache().objects().values().stream()
                                .map(KubeObject::annotations)
                                .toList())
                .isEqualTo(List.of(Map.of("value", "early")));
        Eventually.await("it watches from there", () -> isWatchedFrom(7));
    }

    private boolean isWatchedFrom(long version) {
        return server.watches().stream()
                .anyMatch(query -> (query + "&").contains("resourceVersion=" + version + "&"));
    }

    /// A server that comes up forbids everything until it knows its roles.
    @ParameterizedTest
    @ValueSource(ints = {500, 502, 503, 504})
    void a_write_that_may_have_been_applied_is_not_reported_as_refused(int first) throws Exception {
        server.says(asked ->
                switch (asked) {
                    case "PATCH a" -> Reply.failure(first);
                    case "GET a" -> Reply.failure(403);
                    default -> Reply.of(list(5, object("a", 5, "x")));
                });
        assertThat(objects.list(soon())).isNull();
        assertThat(objects.edit("a", _ -> change("y"), soon()))
                .isInstanceOf(ObjectEdit.Result.Unknown.class);
        server.says(_ -> Reply.failure(403));
        assertThat(objects.edit("a", _ -> change("y"), soon()))
                .isInstanceOf(ObjectEdit.Result.Denied.class);
    }

    @Test
    void a_refused_watch_waits_for_retry_after() {
        server.says(_ -> Reply.of(list(5)));
        server.refusesWatches(Reply.failure(429).pausing(3600));
        assertOneAttemptToWatch(() -> server.watches().size());
    }

    @Test
    void a_watch_that_ends_with_an_error_waits_for_the_delay_in_it() {
        server.says(_ -> Reply.of(list(5)));
        server.tell("ERROR", "{\"code\":504,\"details\":{\"retryAfterSeconds\":3600}}");
        assertOneAttemptToWatch(() -> server.watches().size());
    }

    @Test
    void the_list_before_a_watch_waits_for_retry_after() {
        AtomicInteger lists = new AtomicInteger();
        server.says(_ -> {
            lists.incrementAndGet();
            return Reply.failure(429).pausing(3600);
        });
        assertOneAttemptToWatch(lists::get);
    }

    private void assertOneAttemptToWatch(IntSupplier attempts) {
        objects.startWatch();
        Eventually.await("it tries", () -> attempts.getAsInt() > 0);
        Eventually.holdsFor("it waits", Duration.ofMillis(500), () -> attempts.getAsInt() == 1);
    }

    /// A lease renewal is such a write.
    @ParameterizedTest
    @ValueSource(ints = {429, 503})
    void a_write_ends_if_retry_after_reaches_beyond_its_deadline(int status) throws Exception {
        server.says(_ -> Reply.of(list(5, object("a", 5, "x"))));
        assertThat(objects.list(soon())).isNull();
        List<String> requests = new CopyOnWriteArrayList<>();
        server.says(asked -> {
            requests.add(asked);
            return Reply.failure(status).pausing(3600);
        });

        assertThat(objects.edit("a", _ -> change("y"), soon()))
                .isInstanceOf(ObjectEdit.Result.Unknown.class);

        assertThat(requests).containsExactly("PATCH a");
    }

    @Test
    void a_deletion_that_may_have_been_applied_is_not_reported_as_refused() throws Exception {
        server.says(asked ->
                asked.startsWith("GET")
                        ? Reply.of(list(5, object("a", 5, "x")))
                        : Reply.failure(504));
        assertThat(objects.list(soon())).isNull();
        assertThat(objects.delete(Set.of("a"), soon()))
                .isInstanceOf(ObjectEdit.Result.Unknown.class);
    }
}
