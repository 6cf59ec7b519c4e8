package io.tamada.dcs.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tamada.ha.model.ConfigDocument;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class EtcdSettingsTest {

    private static EtcdSettings settings(Map<String, Object> section) {
        return EtcdSettings.of("etcd3", ConfigDocument.of(section));
    }

    @Test
    void a_host_may_have_an_underscore_or_be_an_ipv6_address_without_brackets() {
        assertThat(settings(Map.of("hosts", "db_1:1, ::1:2, [::1]:3")).endpoints())
                .containsExactly(
                        new Endpoint("db_1", 1), new Endpoint("::1", 2), new Endpoint("::1", 3));
    }

    @Test
    void servers_are_given_in_several_ways() {
        assertThat(settings(Map.of("hosts", "a:1, b ,[::1]:3")).endpoints())
                .containsExactly(
                        new Endpoint("a", 1), new Endpoint("b", 2379), new Endpoint("::1", 3));
        assertThat(settings(Map.of("hosts", List.of("a", "b:4"), "port", 99)).endpoints())
                .containsExactly(new Endpoint("a", 99), new Endpoint("b", 4));
        assertThat(settings(Map.of("host", "a")).endpoints())
                .containsExactly(new Endpoint("a", 2379));
        assertThat(settings(Map.of("url", "https://a:5", "host", "ignored")).endpoints())
                .containsExactly(new Endpoint("a", 5));
    }

    @Test
    void servers_may_be_named_by_dns() {
        EtcdSettings named =
                settings(Map.of("srv", "example.org", "srv_suffix", "blue", "host", "ignored"));
        assertThat(named.endpoints()).isEmpty();
        assertThat(named.records()).isEqualTo(new ServiceRecords("example.org", "blue", null));
        assertThat(settings(Map.of("discovery_srv", "a.org")).records())
                .isEqualTo(new ServiceRecords("a.org", null, null));
        assertThat(settings(Map.of("url", "http://a:5", "srv", "ignored")).records()).isNull();
    }

    @Test
    void a_proxy_is_the_only_server() {
        assertThat(settings(Map.of("proxy", "http://a:5")).discovers()).isFalse();
        assertThat(settings(Map.of("hosts", "a", "use_proxies", "on")).discovers()).isFalse();
        assertThat(settings(Map.of("hosts", "a")).discovers()).isTrue();
    }

    @Test
    void a_url_may_carry_user_and_password() {
        EtcdSettings.Login login =
                Objects.requireNonNull(settings(Map.of("url", "http://u:p@a:5")).login());
        assertThat(login.user()).isEqualTo("u");
        assertThat(login.password()).isEqualTo("p");
        assertThat(login.toString()).doesNotContain("p]").doesNotContain("=p");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "https://u:pa/ss@a:5",
                "https://u:pa//ss@a:5",
                "u:pa/ss@a:5",
                "u:pa//ss@a:5"
            })
    void a_wrong_url_is_shown_without_its_password(String url) {
        for (String key : List.of("url", "hosts")) {
            assertThatThrownBy(() -> settings(Map.of(key, url)))
                    .hasMessageContaining("a:5' is not a valid host:port")
                    .hasMessageNotContainingAny("pa", "ss");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "hosts, 'a:b', etcd3.hosts",
        "hosts, 'a:70000', etcd3.hosts",
        "url, 'nonsense nonsense', etcd3.url",
        "port, 'many', etcd3.port",
        "use_proxies, 'maybe', etcd3.use_proxies",
        "protocol, 'gopher', etcd3.protocol",
        "username, 'u', etcd3.password",
    })
    void an_invalid_value_is_reported_with_its_setting(String key, String value, String place) {
        Map<String, Object> section = new HashMap<>(Map.of("host", "a"));
        section.put(key, value);
        assertThatThrownBy(() -> settings(section))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageStartingWith(place + ": ");
    }

    @Test
    void tls_files_must_exist() {
        assertThatThrownBy(() ->
                        settings(
                                Map.of(
                                        "host", "a",
                                        "protocol", "https",
                                        "cacert", "/nowhere/ca.pem")))
                .hasMessageContaining("etcd3.cacert")
                .hasMessageContaining("/nowhere/ca.pem");
        assertThatThrownBy(() -> settings(Map.of()))
                .hasMessageStartingWith("etcd3.hosts: is missing");
    }

    @Test
    void every_setting_that_is_read_is_described() {
        assertThat(EtcdSettings.DESCRIBED.stream().map(s -> s.name()))
                .contains("hosts", "host", "port", "url", "proxy", "use_proxies", "protocol")
                .contains("cacert", "cert", "key", "username", "password");
        assertThat(EtcdSettings.DESCRIBED.stream().filter(s -> s.secret()).map(s -> s.name()))
                .containsExactly("password");
    }
}
