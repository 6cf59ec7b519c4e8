package io.tamada.dcs.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import okhttp3.HttpUrl;
import org.junit.jupiter.api.Test;

/// Which API server is asked while some of them are gone.
class ApiServersTest {

    private static final HttpUrl SERVICE = HttpUrl.get("https://10.0.0.1/");
    private static final HttpUrl FIRST = HttpUrl.get("https://192.0.2.1:6443/");
    private static final HttpUrl SECOND = HttpUrl.get("https://192.0.2.2:6443/");

    private static ApiServers behind() {
        ApiServers servers = new ApiServers(SERVICE);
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
    void several_failures_on_one_server_skip_only_that_server() {
        ApiServers servers = behind();
        assertThat(servers.current()).isEqualTo(FIRST);
        servers.order().markFailed(FIRST);
        servers.order().markFailed(FIRST);
        assertThat(servers.current()).isEqualTo(SECOND);
        assertThat(servers.needsLookup()).isFalse();
    }

    @Test
    void when_all_have_failed_the_service_is_asked_for_others() {
        ApiServers servers = behind();
        servers.order().markFailed(FIRST);
        servers.order().markFailed(SECOND);
        assertThat(servers.current()).isEqualTo(SERVICE);
        assertThat(servers.needsLookup()).isTrue();
        servers.order().markFailed(SERVICE);
        assertThat(servers.current()).isEqualTo(FIRST);
    }
}
