package io.tamada.configuration;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.yaml.snakeyaml.Yaml;

class YamlCommentsTest {

    @Test
    void comments_follow_their_entries() {
        String original =
                """
                # header
                name: a   # behind a value
                # of a section that is gone
                gone: {key: 1}  # gone too
                login: {password: '#secret'} # behind a section
                rules:
                    # above an item
                    - kept  # behind an item
                    - old   # of a changed item
                # footer
                """;
        Object changed = new Yaml().load("{name: b, login: {password: new}, rules: [new, kept]}");

        assertThat(YamlWriter.commented(changed, original))
                .isEqualTo(
                        """
                        # header
                        name: b  # behind a value

                        login:  # behind a section
                          password: new

                        # of a changed item
                        rules:
                        - new
                        # above an item
                        - kept  # behind an item
                        # footer
                        """);
    }

    @ParameterizedTest
    @ValueSource(strings = {"one\nkey:\ntwo\n", "a # b", "x\u2028y", "\u0085", "word "})
    void no_comment_changes_a_value(String text) {
        Map<String, Object> value = Map.of("a", text.repeat(100), "b", List.of(text), "c", text);

        String written = YamlWriter.commented(value, "a: 1 # one\nb: 2 # two\nc: 3 # three\n");

        assertThat(new Yaml().<Object>load(written))
                .isEqualTo(new Yaml().load(YamlWriter.block(value)));
        assertThat(written).contains("# one", "# two", "# three");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "a: [1 # open", "a: &self {b: *self}"})
    void any_original_text_is_tolerated(String original) {
        assertThat(YamlWriter.commented(Map.of("a", 1), original)).isEqualTo("a: 1\n");
    }
}
