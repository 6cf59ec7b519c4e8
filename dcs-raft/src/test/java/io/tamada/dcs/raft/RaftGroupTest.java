package io.tamada.dcs.raft;

import static io.tamada.dcs.raft.RaftGroup.in;
import static io.tamada.testkit.internal.LeaseAssertions.assertBeforeExpiry;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dcs.KeyValueStore.Entry;
import io.tamada.dcs.KeyValueStore.Range;
import io.tamada.dcs.KeyValueStore.Session;
import io.tamada.dcs.KeyValueStore.SessionResult;
import io.tamada.ha.dcs.Precondition;
import io.tamada.ha.dcs.WriteResult;
import io.tamada.ha.time.Deadline;
import io.tamada.testkit.internal.Eventually;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RaftGroupTest {

    @TempDir Path folder;

    @Test
    void every_member_sees_what_any_member_wrote() throws Exception {
        try (RaftGroup group = RaftGroup.patient(3, folder)) {
            for (int i = 0; i < 3; i++) {
                assertThat(create(group.store(i), "k" + i, null)).isTrue();
                for (int reader = 0; reader < 3; reader++) {
                    assertThat(keys(group.store(reader))).contains("k" + i);
                }
            }
            assertThat(create(group.store(0), "k1", null)).isFalse();
        }
    }

    @Test
    void a_minority_and_then_all_restart_with_their_data() throws Exception {
        try (RaftGroup group = RaftGroup.started(3, folder)) {
            write(group.store(0), "a");
            int leader = group.leader();
            group.stop(leader);
            write(group.store((leader + 1) % 3), "b");
            group.start(leader);
            assertThat(keys(group.store(leader))).containsExactly("a", "b");
            for (int i = 0; i < 3; i++) {
                group.stop(i);
            }
            for (int i = 0; i < 3; i++) {
                group.start(i);
            }
            assertThat(keys(group.store(1))).containsExactly("a", "b");
        }
    }

    @Test
    @Tag("slow")
    void without_a_majority_reads_and_writes_have_an_unknown_outcome() throws Exception {
        try (RaftGroup group = RaftGroup.started(3, folder)) {
            write(group.store(0), "a");
            group.stop(0);
            group.stop(1);
            assertThat(group.store(2).range(in(3))).isInstanceOf(Range.Unknown.class);
            assertThat(group.store(2).put("b", "x", Precondition.whatever(), null, in(3)))
                    .isInstanceOf(WriteResult.Unknown.class);
            group.start(1);
            assertThat(keys(group.store(2))).contains("a");
        }
    }

    @Test
    @Tag("slow")
    void a_session_ends_with_its_keys_unless_it_is_renewed() throws Exception {
        try (RaftGroup group = RaftGroup.patient(3, folder)) {
            int ttl = 4;
            Deadline expiry = in(ttl);
            Session session = granted(group.store(0).openSession(Duration.ofSeconds(ttl), in(20)));
            boolean created = create(group.store(1), "leader", session);
            assertBeforeExpiry(expiry, () -> assertThat(created).isTrue());
            for (int i = 0; i < 12; i++) {
                Deadline next = in(ttl);
                SessionResult renewed = group.store(0).renewSession(session, "leader", in(20));
                assertBeforeExpiry(expiry, () -> granted(renewed));
                expiry = next;
                Thread.sleep(400);
            }
            List<String> kept = keys(group.store(1));
            assertBeforeExpiry(expiry, () -> assertThat(kept).containsExactly("leader"));
            Eventually.await("the session ends", () -> keys(group.store(1)).isEmpty());
            assertThat(group.store(0).renewSession(session, null, in(20)))
                    .isInstanceOf(SessionResult.Lost.class);
        }
    }

    static Session granted(SessionResult result) {
        assertThat(result).isInstanceOf(SessionResult.Granted.class);
        return ((SessionResult.Granted) result).session();
    }

    /// Writes a key that must be absent. An election leaves the outcome unknown, so it is settled
    /// by reading the key.
    ///
    /// @return whether this call created it
    private static boolean create(RaftStore store, String key, @Nullable Session session)
            throws InterruptedException {
        String value = UUID.randomUUID().toString();
        Deadline by = in(60);
        WriteResult result = store.put(key, value, Precondition.absent(), session, by);
        if (!(result instanceof WriteResult.Unknown)) {
            return result.isApplied();
        }
        while (result instanceof WriteResult.Unknown && !by.hasPassed()) {
            result = store.put(key, value, Precondition.absent(), session, by);
        }
        return entries(store).stream().anyMatch(entry -> entry.value().equals(value));
    }

    /// Writes until it is certain. What is on its way to a leader that goes may have happened or
    /// not; the same value can be written again.
    static void write(RaftStore store, String key) throws InterruptedException {
        write(store, key, "v");
    }

    static void write(RaftStore store, String key, String value) throws InterruptedException {
        Deadline by = in(60);
        WriteResult result;
        do {
            result = store.put(key, value, Precondition.whatever(), null, by);
        } while (result instanceof WriteResult.Unknown && !by.hasPassed());
        assertThat(result).isInstanceOf(WriteResult.Applied.class);
    }

    static List<String> keys(RaftStore store) throws InterruptedException {
        return entries(store).stream().map(Entry::key).toList();
    }

    private static List<Entry> entries(RaftStore store) throws InterruptedException {
        Range range = store.range(in(60));
        assertThat(range).isInstanceOf(Range.Seen.class);
        return ((Range.Seen) range).entries();
    }
}
