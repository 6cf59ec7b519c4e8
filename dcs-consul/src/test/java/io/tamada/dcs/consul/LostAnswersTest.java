package io.tamada.dcs.consul;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dcs.KeyPaths;
import io.tamada.dcs.KeyValueStore.Entry;
import io.tamada.dcs.KeyValueStore.Range;
import io.tamada.dcs.KeyValueStore.Session;
import io.tamada.dcs.KeyValueStore.SessionResult;
import io.tamada.ha.dcs.Precondition;
import io.tamada.ha.dcs.WriteResult;
import io.tamada.ha.model.Revision;
import io.tamada.ha.time.Deadline;
import io.tamada.testkit.internal.ConsulServer;
import io.tamada.testkit.internal.Eventually;
import io.tamada.testkit.internal.TcpProxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A real server gets a write, and a proxy drops its answer. The HTTP client then resends the write
/// unless that is forbidden.
@Tag("integration")
@Tag("full")
class LostAnswersTest {

    private static final KeyPaths PATHS = KeyPaths.of("/service", "lost", null);
    private static final String KEY = "leader";

    @SuppressWarnings("NullAway.Init")
    private static ConsulServer server;

    private TcpProxy proxy;
    private ConsulStore store;
    private ConsulStore other;

    @BeforeAll
    static void startServer(@TempDir Path folder) throws Exception {
        server = ConsulServer.single(folder).start().serving();
    }

    @AfterAll
    static void stopServer() {
        if (server != null) {
            server.close();
        }
    }

    @BeforeEach
    void open() throws Exception {
        proxy = new TcpProxy(server.port());
        store = Stores.open(Stores.section(proxy.port()), PATHS, null);
        other = Stores.open(Stores.section(server.port()), PATHS, null);
        // Also opens the connection: a request is resent only if it failed on a reused one.
        assertThat(store.removeAll(soon()).isApplied()).isTrue();
    }

    @AfterEach
    void close() throws Exception {
        store.close();
        other.close();
        proxy.close();
    }

    @Test
    void an_update_whose_resent_copy_is_refused_is_reported_as_applied() throws Exception {
        Revision before = overwrite("old");
        proxy.dropNextAnswer(() -> {});

        WriteResult result = store.put(KEY, "néw", Precondition.at(before), null, soon());

        assertThat(proxy.accepted()).as("connections").isEqualTo(2);
        assertThat(result).isEqualTo(new WriteResult.Applied(entry().orElseThrow().revision()));
        assertThat(entry().orElseThrow().value()).isEqualTo("néw");
    }

    @Test
    void a_lock_is_taken_moved_and_released() throws Exception {
        Session first = session(store);
        Session second = session(store);

        proxy.dropNextAnswer(() -> {});
        Revision taken = applied(store.put(KEY, "a", Precondition.absent(), first, soon()));
        assertThat(entry()).contains(new Entry(KEY, "a", taken, first.id()));

        proxy.dropNextAnswer(() -> {});
        Revision moved = applied(store.put(KEY, "a", Precondition.at(taken), second, soon()));
        assertThat(entry()).contains(new Entry(KEY, "a", moved, second.id()));

        proxy.dropNextAnswer(() -> {});
        applied(store.removeOwned(KEY, second, soon()));
        assertThat(entry()).isEmpty();
    }

    @Test
    void another_members_write_of_the_same_value_is_not_taken_for_ours() throws Exception {
        Revision before = overwrite("old");
        applied(other.put(KEY, "same", Precondition.at(before), null, soon()));
        proxy.dropNextAnswer(() -> {});

        assertThat(store.put(KEY, "same", Precondition.at(before), null, soon()))
                .isInstanceOf(WriteResult.Unknown.class);
    }

    @Test
    void an_overwritten_update_is_not_reported_as_refused() throws Exception {
        Revision before = overwrite("old");
        dropAnswerAnd(() -> overwrite("later"));

        assertThat(store.put(KEY, "new", Precondition.at(before), null, soon()))
                .isInstanceOf(WriteResult.Unknown.class);
        assertThat(entry().orElseThrow().value()).isEqualTo("later");
    }

    @Test
    void the_deletion_of_a_recreated_key_is_not_reported_as_refused() throws Exception {
        Revision before = overwrite("old");
        dropAnswerAnd(() -> overwrite("later"));

        assertThat(store.remove(KEY, Precondition.at(before), soon()))
                .isInstanceOf(WriteResult.Unknown.class);
        assertThat(entry().orElseThrow().value()).isEqualTo("later");
    }

    @Test
    void an_unguarded_write_is_not_resent() throws Exception {
        dropAnswerAnd(() -> overwrite("later"));

        assertThat(store.put(KEY, "new", Precondition.whatever(), null, soon()))
                .isInstanceOf(WriteResult.Unknown.class);
        assertThat(entry().orElseThrow().value()).isEqualTo("later");
    }

    @Test
    void a_creation_does_not_bring_back_a_deleted_key() throws Exception {
        dropAnswerAnd(() -> other.remove(KEY, Precondition.whatever(), soon()));

        assertThat(store.put(KEY, "new", Precondition.absent(), null, soon()))
                .isInstanceOf(WriteResult.Unknown.class);
        assertThat(entry()).isEmpty();
    }

    private void dropAnswerAnd(Callable<?> meanwhile) {
        proxy.dropNextAnswer(new FutureTask<>(meanwhile));
    }

    private Revision overwrite(String value) throws InterruptedException {
        return applied(other.put(KEY, value, Precondition.whatever(), null, soon()));
    }

    private Optional<Entry> entry() throws InterruptedException {
        return ((Range.Seen) other.range(soon())).entries().stream().findFirst();
    }

    private static Session session(ConsulStore store) throws InterruptedException {
        return ((SessionResult.Granted) store.openSession(Duration.ofMinutes(5), soon())).session();
    }

    private static Revision applied(WriteResult result) {
        assertThat(result).isInstanceOf(WriteResult.Applied.class);
        return ((WriteResult.Applied) result).revision();
    }

    private static Deadline soon() {
        return Deadline.after(Stores.TIME, Eventually.scaled(Duration.ofSeconds(20)));
    }
}
