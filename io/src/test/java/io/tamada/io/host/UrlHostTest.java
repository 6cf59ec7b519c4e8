package io.tamada.io.host;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URI;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class UrlHostTest {

    @ParameterizedTest
    @CsvSource({
        "http://pg-1:8008/patroni, pg-1, 8008",
        "http://[::1]/patroni, ::1, -1",
        "http://pg_node1:8008/patroni, pg_node1, 8008",
        "postgres://app:secret@pg_node1/postgres, pg_node1, -1",
        "mailto:somebody, , 0",
        "'http://a,b/', , 0",
    })
    void host_and_port_are_read_from_a_url(String url, @Nullable String host, int port) {
        assertThat(UrlHost.of(URI.create(url)))
                .isEqualTo(host == null ? null : new UrlHost(host, port));
    }

    @Test
    void a_url_that_the_http_client_accepts_is_unchanged() throws InterruptedException {
        URI url = URI.create("http://nowhere.invalid:8008/a%2Fb?c=%20");
        assertThat(UrlHost.forHttpClient(url, Duration.ZERO)).isEqualTo(url);
    }
}
