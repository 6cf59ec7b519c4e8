package io.tamada.dcs.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import okhttp3.HttpUrl;
import org.junit.jupiter.api.Test;

/// Which API server is asked while some of them are gone.
class ServersTest {

    private static final HttpUrl SERVICE = HttpUrl.get("https://10.0.0.1/");
    private static final HttpUrl FIRST = HttpUrl.get("https://192.0.2.1:6443/");
    private static final HttpUrl SECOND = HttpUrl.get("https://192.0.2.2:6443/");

    private static Servers behind() {
        Servers servers = new Servers(SERVICE);
        servers.use(
                List.of(
                        Map.of(
                                "addresses",
                                List.of(Map.of("ip", "192.0.2.1"), Map.of("ip", "192.0.2.2")),
                                "ports",
                                List.of(Map.of("name", "https", "port", 6443L)))));
        return servers;
    }

    @Test
    void several_requests_that_fail_with_one_server_cost_only_that_one() {
        Servers servers = behind();
        assertThat(servers.current()).isEqualTo(FIRST);
        servers.order().leave(FIRST);
        servers.order().leave(FIRST);
        assertThat(servers.current()).isEqualTo(SECOND);
        assertThat(servers.isUnknown()).isFalse();
    }

    @Test
    void when_all_have_failed_the_service_is_asked_for_others() {
        Servers servers = behind();
        servers.order().leave(FIRST);
        servers.order().leave(SECOND);
        assertThat(servers.current()).isEqualTo(SERVICE);
        assertThat(servers.isUnknown()).isTrue();
        servers.order().leave(SERVICE);
        assertThat(servers.current()).isEqualTo(FIRST);
    }
}
