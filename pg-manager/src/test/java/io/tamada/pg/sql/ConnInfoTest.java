package io.tamada.pg.sql;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ConnInfoTest {

    @ParameterizedTest
    @ValueSource(strings = {"", "a b", "a\tb\n", "'a'", "a\\", "port=1 host=x"})
    void a_value_is_read_as_it_was_written(String value) {
        String text =
                new ConnInfo()
                        .put("sslpassword", value)
                        .put("host", "h")
                        .text(new PgVersion(150_000));

        assertThat(ConnInfo.parse(text)).isEqualTo(Map.of("sslpassword", value, "host", "h"));
    }

    @Test
    void quoted_values_are_understood() {
        String text = "user=repl password='a host=b' host = 'h' keepalives_idle=10";

        assertThat(ConnInfo.value(text, "host")).isEqualTo("h");
        assertThat(ConnInfo.withoutKeepalives(text))
                .isEqualTo("user=repl password=a\\ host=b host=h");
        assertThat(ConnInfo.withoutKeepalives("postgres://h/db")).isEqualTo("postgres://h/db");
    }
}
