package io.tamada.dcs.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/// Lists, events and answers in whatever order they arrive.
class ObjectCacheTest {

    private static KubeObject object(String name, long version) {
        return new KubeObject(name, "uid", version, Map.of(), Map.of(), null, null, List.of());
    }

    private static Map<String, Long> versions(ObjectCache cache) {
        return cache.objects().values().stream()
                .collect(Collectors.toMap(KubeObject::name, KubeObject::version));
    }

    private static ObjectCache of(long complete, KubeObject... objects) {
        return ObjectCache.EMPTY.withList(complete, List.of(objects));
    }

    @Test
    void a_list_replaces_older_objects() {
        ObjectCache cache =
                of(5, object("a", 3), object("b", 4)).withList(9, List.of(object("a", 8)));
        assertThat(versions(cache)).isEqualTo(Map.of("a", 8L));
        assertThat(cache.completeVersion()).isEqualTo(9);
    }

    @Test
    void a_list_older_than_the_watch_is_ignored() {
        ObjectCache cache = of(5, object("a", 3)).changed(object("a", 9));
        assertThat(cache.withList(7, List.of(object("a", 3), object("b", 6)))).isEqualTo(cache);
    }

    @Test
    void our_own_write_is_newer_than_a_list_made_before_it() {
        ObjectCache cache =
                of(5, object("a", 3)).withObject(object("a", 8)).withObject(object("b", 9));
        assertThat(versions(cache.withList(7, List.of(object("a", 3)))))
                .isEqualTo(Map.of("a", 8L, "b", 9L));
    }

    @Test
    void events_that_come_late_change_nothing() {
        ObjectCache cache = of(5, object("a", 3)).withObject(object("a", 8));
        assertThat(versions(cache.changed(object("a", 6)))).isEqualTo(Map.of("a", 8L));
        assertThat(versions(cache.deleted(object("a", 7)))).isEqualTo(Map.of("a", 8L));
    }

    @Test
    void a_late_response_does_not_restore_a_deleted_object() {
        ObjectCache cache =
                of(5, object("a", 3)).deleted(object("a", 9)).withObject(object("a", 8));
        assertThat(cache.objects()).isEmpty();
        assertThat(versions(cache.withObject(object("a", 10)))).isEqualTo(Map.of("a", 10L));
    }

    @Test
    void a_bookmark_only_advances_the_version() {
        ObjectCache cache = of(5, object("a", 3));
        assertThat(cache.upTo(20).completeVersion()).isEqualTo(20);
        assertThat(cache.upTo(4)).isEqualTo(cache);
    }
}
