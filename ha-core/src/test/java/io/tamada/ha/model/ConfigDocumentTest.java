package io.tamada.ha.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.CharBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ConfigDocumentTest {

    private static ConfigDocument document(Object... pairs) {
        Map<String, @Nullable Object> map = new HashMap<>();
        for (int i = 0; i < pairs.length; i += 2) {
            Object value = pairs[i + 1];
            map.put(pairs[i].toString(), value == NULL ? null : value);
        }
        return ConfigDocument.of(map);
    }

    private static final Object NULL = new Object();

    @Test
    void a_null_deletes_a_key() {
        assertThat(document("a", 1, "b", 2).patched(document("a", NULL)))
                .isEqualTo(document("b", 2));
    }

    @Test
    void mappings_merge_and_lists_are_replaced() {
        ConfigDocument before = document("m", Map.of("x", 1, "y", 2), "l", List.of(1, 2));
        ConfigDocument patch = document("m", Map.of("y", 3, "z", 4), "l", List.of(3));
        assertThat(before.patched(patch))
                .isEqualTo(document("m", Map.of("x", 1, "y", 3, "z", 4), "l", List.of(3)));
    }

    @Test
    void a_mapping_and_a_scalar_replace_each_other() {
        assertThat(document("a", 1).patched(document("a", Map.of("x", 1))))
                .isEqualTo(document("a", Map.of("x", 1)));
        assertThat(document("a", Map.of("x", 1)).patched(document("a", 1)))
                .isEqualTo(document("a", 1));
    }

    @Test
    void a_value_with_the_same_text_is_not_replaced() {
        ConfigDocument before = document("a", 2, "b", true);
        assertThat(before.patched(document("a", "2", "b", "true"))).isSameAs(before);
        assertThat(before.patched(document("gone", NULL))).isSameAs(before);
        assertThat(before.patched(ConfigDocument.EMPTY)).isSameAs(before);
    }

    @Test
    void a_patch_inside_a_mapping_that_changes_nothing_changes_nothing() {
        ConfigDocument before = document("m", Map.of("x", 1));
        assertThat(before.patched(document("m", Map.of("x", "1")))).isSameAs(before);
    }

    @Test
    void documents_can_be_compared_by_the_text_of_their_values() {
        assertThat(
                        document("a", 2, "b", Map.of("c", 1))
                                .sameText(document("b", Map.of("c", "1"), "a", "2")))
                .isTrue();
        assertThat(document("a", 2).sameText(document("a", 3))).isFalse();
        assertThat(document("a", 2).sameText(document("a", 2, "b", 1))).isFalse();
        assertThat(document("a", List.of(1, 2)).sameText(document("a", List.of(2, 1)))).isFalse();
    }

    @Test
    void values_are_found_by_their_path() {
        ConfigDocument d = document("a", Map.of("b", Map.of("c", "x")));
        assertThat(d.at("a", "b", "c")).isEqualTo("x");
        assertThat(d.at("a", "x", "c")).isNull();
        assertThat(d.at("a", "b", "c", "d")).isNull();
        assertThat(d.section("a", "b")).isEqualTo(document("c", "x"));
        assertThat(d.section("a", "b", "c")).isEqualTo(ConfigDocument.EMPTY);
    }

    @Test
    void a_document_is_an_immutable_copy() {
        List<Object> list = new ArrayList<>(List.of("x"));
        ConfigDocument d = document("l", list);
        list.add("y");
        assertThat(d.at("l")).isEqualTo(List.of("x"));
        assertThatThrownBy(() -> d.root().clear())
                .isInstanceOf(UnsupportedOperationException.class);
    }

    @Test
    void to_string_omits_the_values() {
        assertThat(document("password", "secret").toString()).doesNotContain("secret");
    }

    @Test
    void values_of_listed_types_are_converted() {
        ConfigDocument given =
                ConfigDocument.EMPTY
                        .with("password", "secret".toCharArray())
                        .with("postgresql.pg_hba", new String[] {"a", "b"})
                        .with("postgresql.data_dir", Path.of("/data"))
                        .with("ttl", Duration.ofSeconds(20))
                        .with("postgresql.parameters.statement_timeout", Duration.ofMillis(1500));

        assertThat(given.at("password")).isEqualTo("secret");
        assertThat(given.at("postgresql.pg_hba")).isEqualTo(List.of("a", "b"));
        assertThat(given.at("postgresql.data_dir")).isEqualTo("/data");
        assertThat(given.at("ttl")).isEqualTo(20L);
        assertThat(given.at("postgresql.parameters.statement_timeout")).isEqualTo("1500ms");
    }

    @Test
    void a_value_with_a_standard_text_form_becomes_a_string() {
        enum Level {
            REMOTE_APPLY;

            @Override
            public String toString() {
                return "remote_apply";
            }
        }
        List<Object> values =
                List.of(
                        Level.REMOTE_APPLY,
                        StandardCharsets.UTF_8,
                        Locale.US,
                        MemberName.of("a"),
                        CharBuffer.wrap("secret"),
                        LocalDate.of(2026, 1, 2),
                        new AtomicInteger(5));

        assertThat(ConfigDocument.EMPTY.with("all", values).at("all"))
                .isEqualTo(
                        List.of("remote_apply", "UTF-8", "en_US", "a", "secret", "2026-01-02", 5L));
    }

    @Test
    void any_other_object_is_refused_with_its_key_and_class_but_without_its_text() {
        record Secret(String value) {}

        assertThatThrownBy(() ->
                        ConfigDocument.of(
                                Map.of("etcd3", Map.of("password", new Secret("sesame")))))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContainingAll("etcd3.password", Secret.class.getName())
                .hasMessageNotContaining("sesame");
        assertThatThrownBy(() -> ConfigDocument.EMPTY.with("a.b", List.of(new byte[1])))
                .hasMessageContainingAll("a.b", "byte[]");
    }
}
