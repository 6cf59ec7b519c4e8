package io.tamada.jdbc.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class JsonTest {

    @Test
    void reads_nested_values() throws IOException {
        Json json =
                Json.parse(
                        " {\"a\": [1, {\"b\" : \"x\\\"\\u00e9\\n\"}, [], -1.5e+3], \"t\": true, \"n\": null}");
        assertThat(json.at("a").items().get(0).number()).isEqualTo(1);
        assertThat(json.at("a").items().get(1).at("b").text()).isEqualTo("x\"é\n");
        assertThat(json.at("t").isTrue()).isTrue();
        assertThat(json.at("n").text()).isNull();
        assertThat(json.at("missing").at("deeper").number()).isZero();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "<html>", "{\"a\" 1}", "{\"a\": 1", "[1,]", "\"\\uzzzz\""})
    void rejects_other_text(String text) {
        assertThatIOException().isThrownBy(() -> Json.parse(text));
    }

    @Test
    void limits_the_depth() {
        assertThatIOException().isThrownBy(() -> Json.parse("[".repeat(100_000)));
    }
}
