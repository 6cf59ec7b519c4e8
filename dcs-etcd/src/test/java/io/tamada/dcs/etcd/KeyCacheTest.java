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

/// The cache when responses and events arrive out of order, are lost, or come from an etcd whose revision went backwards.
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
        return cache.told(now, WITHIN);
    }

    /// All keys were read in this state, at time 0; the watch is open.
    private void upToDate(long revision, Entry... entries) {
        assertThat(cache.read(List.of(entries), revision, cache.known(), 0)).isTrue();
        cache.opened(cache.known());
    }

    @Test
    void what_the_watch_tells_is_entered() {
        upToDate(10, entry("leader", 9), entry("sync", 10));
        cache.changed(List.of(gone("leader", 11), gone("sync", 11), put("config", 11)));
        assertThat(told(1)).containsExactly(entry("config", 11));
    }

    @Test
    void nothing_is_known_without_a_read_or_without_a_watch() {
        assertThat(told(0)).isNull();
        cache.opened(5);
        cache.changed(List.of(put("leader", 6)));
        assertThat(told(0)).isNull();
        upToDate(6, entry("leader", 6));
        assertThat(told(0)).isNotNull();
        cache.closed();
        assertThat(told(0)).isNull();
    }

    @Test
    void a_read_that_an_event_has_overtaken_is_not_enough() {
        cache.opened(5);
        long known = cache.known();
        cache.changed(List.of(put("leader", 7)));
        assertThat(cache.read(List.of(), 6, known, 0)).isTrue();
        assertThat(told(0)).isNull();
        cache.changed(List.of(put("leader", 8)));
        assertThat(told(0)).as("whatever else was in state 7").isNull();
        upToDate(8, entry("leader", 8));
        assertThat(told(0)).isNotNull();
    }

    @Test
    void an_event_that_a_read_has_overtaken_changes_nothing() {
        upToDate(10);
        assertThat(cache.read(List.of(entry("leader", 12)), 12, 10, 1)).isTrue();
        cache.changed(List.of(put("leader", 11)));
        assertThat(told(1)).containsExactly(entry("leader", 12));
    }

    @Test
    void what_we_have_written_ourselves_is_waited_for() {
        upToDate(10);
        cache.wrote(11, 1);
        assertThat(told(1)).isNull();
        cache.changed(List.of(put("status", 11)));
        assertThat(told(1)).containsExactly(entry("status", 11));
    }

    @Test
    void an_answer_in_the_same_state_shows_that_nothing_was_missed() {
        upToDate(10);
        assertThat(told(99)).isNotNull();
        assertThat(told(100)).isNull();
        cache.answered(10, 50);
        assertThat(told(149)).isNotNull();
        cache.answered(11, 140);
        assertThat(told(150)).as("something was changed, and not told yet").isNull();
        cache.changed(List.of(put("status", 11)));
        assertThat(told(150)).isNotNull();
    }

    @Test
    void a_store_that_was_set_back_is_followed_from_there() {
        upToDate(10, entry("leader", 10));
        cache.wrote(10, 0);
        assertThat(cache.read(List.of(entry("leader", 3)), 4, cache.known(), 1)).isFalse();
        assertThat(told(1)).isNull();
        assertThat(cache.known()).isEqualTo(4);
        cache.opened(4);
        assertThat(told(1)).containsExactly(entry("leader", 3));
    }

    /// A store is written to while reads and events come in any order that is possible: what the
    /// mirror tells is always a state that the store was in, and no older than our last write.
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5})
    void it_never_tells_a_state_that_never_was(long seed) {
        Random random = new Random(seed);
        // At their numbers; the first is 1.
        List<Map<String, Entry>> states = new ArrayList<>(List.of(Map.of(), Map.of()));
        Map<Set<Entry>, Long> newest = new HashMap<>(Map.of(Set.of(), 1L));
        List<Change> events = new ArrayList<>();
        long now = 1;
        int delivered = 0;
        int tellings = 0;
        long ours = 1;
        cache.opened(now);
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
                        cache.wrote(now, step);
                        ours = now;
                    }
                }
                case 3, 4, 5 -> {
                    if (delivered < events.size()) {
                        cache.changed(List.of(events.get(delivered++)));
                    }
                }
                case 6 -> {
                    long known = cache.known();
                    long asOf = known + random.nextLong(now - known + 1);
                    var all = states.get((int) asOf).values();
                    assertThat(cache.read(all, asOf, known, step)).isTrue();
                }
                default -> {
                    if (random.nextBoolean()) {
                        cache.closed();
                        delivered = (int) cache.known() - 1;
                        cache.opened(cache.known());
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
