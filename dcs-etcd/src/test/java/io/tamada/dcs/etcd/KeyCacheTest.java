package io.tamada.dcs.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dcs.KeyValueStore.Entry;
import io.tamada.dcs.etcd.KeyCache.Change;
import io.tamada.ha.model.Revision;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The cache when responses and events arrive out of order, are lost, or come from an etcd whose
/// revision went backwards.
class KeyCacheTest {

    private static final Duration WITHIN = Duration.ofNanos(100);

    private final KeyCache cache = new KeyCache();

    private static Entry entry(String key, long revision) {
        return new Entry(key, "at " + revision, Revision.of(revision), null);
    }

    private static Change put(String key, long revision) {
        return new Change(key, revision, entry(key, revision));
    }

    private static Change gone(String key, long revision) {
        return new Change(key, revision, null);
    }

    private @Nullable List<Entry> told(long now) {
        return cache.delivered(now, WITHIN);
    }

    /// All keys were read in this state, at time 0; the watch is open.
    private void upToDate(long revision, Entry... entries) {
        assertThat(cache.recordRead(List.of(entries), revision, cache.resumeRevision(), 0))
                .isTrue();
        cache.watchOpened(cache.resumeRevision());
    }

    @Test
    void watch_events_update_the_cache() {
        upToDate(10, entry("leader", 9), entry("sync", 10));
        cache.applyEvents(List.of(gone("leader", 11), gone("sync", 11), put("config", 11)));
        assertThat(told(1)).containsExactly(entry("config", 11));
    }

    @Test
    void the_cache_needs_both_a_read_and_an_open_watch() {
        assertThat(told(0)).isNull();
        cache.watchOpened(5);
        cache.applyEvents(List.of(put("leader", 6)));
        assertThat(told(0)).isNull();
        upToDate(6, entry("leader", 6));
        assertThat(told(0)).isNotNull();
        cache.watchClosed();
        assertThat(told(0)).isNull();
    }

    @Test
    void a_read_older_than_a_delivered_event_does_not_complete_the_cache() {
        cache.watchOpened(5);
        long known = cache.resumeRevision();
        cache.applyEvents(List.of(put("leader", 7)));
        assertThat(cache.recordRead(List.of(), 6, known, 0)).isTrue();
        assertThat(told(0)).isNull();
        cache.applyEvents(List.of(put("leader", 8)));
        assertThat(told(0)).as("whatever else was in state 7").isNull();
        upToDate(8, entry("leader", 8));
        assertThat(told(0)).isNotNull();
    }

    @Test
    void an_event_older_than_the_last_read_is_ignored() {
        upToDate(10);
        assertThat(cache.recordRead(List.of(entry("leader", 12)), 12, 10, 1)).isTrue();
        cache.applyEvents(List.of(put("leader", 11)));
        assertThat(told(1)).containsExactly(entry("leader", 12));
    }

    @Test
    void the_cache_is_not_used_until_it_includes_our_own_write() {
        upToDate(10);
        cache.recordWrite(11, 1);
        assertThat(told(1)).isNull();
        cache.applyEvents(List.of(put("status", 11)));
        assertThat(told(1)).containsExactly(entry("status", 11));
    }

    @Test
    void a_response_at_the_cached_revision_confirms_the_cache() {
        upToDate(10);
        assertThat(told(99)).isNotNull();
        assertThat(told(100)).isNull();
        cache.answered(10, 50);
        assertThat(told(149)).isNotNull();
        cache.answered(11, 140);
        assertThat(told(150)).as("something was changed, and not told yet").isNull();
        cache.applyEvents(List.of(put("status", 11)));
        assertThat(told(150)).isNotNull();
    }

    @Test
    void the_cache_restarts_when_the_revision_goes_backwards() {
        upToDate(10, entry("leader", 10));
        cache.recordWrite(10, 0);
        assertThat(cache.recordRead(List.of(entry("leader", 3)), 4, cache.resumeRevision(), 1))
                .isFalse();
        assertThat(told(1)).isNull();
        assertThat(cache.resumeRevision()).isEqualTo(4);
        cache.watchOpened(4);
        assertThat(told(1)).containsExactly(entry("leader", 3));
    }

    /// A store is written to while reads and events come in any order that is possible: what the
    /// mirror tells is always a state that the store was in, and no older than our last write.
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5})
    void the_cache_never_returns_a_state_that_did_not_exist(long seed) {
        Random random = new Random(seed);
        // At their numbers; the first is 1.
        List<Map<String, Entry>> states = new ArrayList<>(List.of(Map.of(), Map.of()));
        Map<Set<Entry>, Long> newest = new HashMap<>(Map.of(Set.of(), 1L));
        List<Change> events = new ArrayList<>();
        long now = 1;
        int delivered = 0;
        int tellings = 0;
        long ours = 1;
        cache.watchOpened(now);
        for (int step = 0; step < 5_000; step++) {
            switch (random.nextInt(8)) {
                case 0, 1, 2 -> {
                    Map<String, Entry> next = new HashMap<>(states.getLast());
                    now++;
                    String key = "key" + random.nextInt(4);
                    Change change = random.nextBoolean() ? put(key, now) : gone(key, now);
                    next.remove(key);
                    if (change.after() != null) {
                        next.put(key, change.after());
                    }
                    states.add(next);
                    newest.put(Set.copyOf(next.values()), now);
                    events.add(change);
                    if (random.nextInt(4) == 0) {
                        cache.recordWrite(now, step);
                        ours = now;
                    }
                }
                case 3, 4, 5 -> {
                    if (delivered < events.size()) {
                        cache.applyEvents(List.of(events.get(delivered++)));
                    }
                }
                case 6 -> {
                    long known = cache.resumeRevision();
                    long asOf = known + random.nextLong(now - known + 1);
                    var all = states.get((int) asOf).values();
                    assertThat(cache.recordRead(all, asOf, known, step)).isTrue();
                }
                default -> {
                    if (random.nextBoolean()) {
                        cache.watchClosed();
                        delivered = (int) cache.resumeRevision() - 1;
                        cache.watchOpened(cache.resumeRevision());
                    }
                    cache.answered(1 + random.nextLong(now), step);
                }
            }
            List<Entry> told = told(step);
            if (told != null) {
                tellings++;
                assertThat(newest.get(Set.copyOf(told))).isNotNull().isGreaterThanOrEqualTo(ours);
            }
        }
        assertThat(tellings).isGreaterThan(100);
    }
}
