package io.tamada.dcs.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.tamada.dcs.Json;
import io.tamada.ha.model.ConfigDocument;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Sections and kubeconfigs, good and bad.
class KubernetesSettingsTest {

    @TempDir @Nullable Path folder;

    private static KubernetesSettings of(String json) {
        return KubernetesSettings.of(ConfigDocument.of(Json.parseObject(json)));
    }

    @Test
    void a_section_with_nothing_but_labels_is_enough() {
        KubernetesSettings settings = of("{\"labels\": {\"application\": \"tamada\"}}");
        assertThat(settings.namespace()).isEqualTo("default");
        assertThat(settings.endpoint()).isNull();
        assertThat(settings.roles().name()).isEqualTo("role");
        assertThat(settings.busyCodes()).containsExactlyInAnyOrder(429, 500, 502, 503, 504);
    }

    @Test
    void every_setting_can_be_given_in_its_environment_form() {
        KubernetesSettings settings =
                of(
                        """
                        {"labels": {"application": "tamada"}, "use_endpoints": "true",
                         "ports": [{"name": "postgresql", "port": "5433"}], "retriable_http_codes": "501, 599"}
                        """);
        LeaderEndpoint endpoint = Objects.requireNonNull(settings.endpoint());
        assertThat(endpoint.ports())
                .isEqualTo(List.of(Map.of("name", "postgresql", "port", 5433L, "protocol", "TCP")));
        assertThat(settings.busyCodes()).contains(501, 599);
    }

    @ParameterizedTest
    @CsvSource({"/service, own", "prod, prod"})
    void the_top_level_namespace_takes_precedence_unless_it_is_a_key_prefix(
            String general, String counts) {
        ConfigDocument own =
                ConfigDocument.of(
                        Map.of("labels", Map.of("application", "tamada"), "namespace", "own"));
        assertThat(KubernetesSettings.of(KubernetesProvider.section(own, general)).namespace())
                .isEqualTo(counts);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "{}|kubernetes.labels: is missing",
                "{\"labels\": \"x\"}|kubernetes.labels: 'x' is not a mapping",
                "{\"labels\": {\"a\": \"b\"}, \"use_endpoints\": 7}|kubernetes.use_endpoints: '7'",
                "{\"labels\": {\"a\": \"b\"}, \"ports\": [{\"port\": 0}]}|kubernetes.ports:"
                        + " '{port=0}'",
                "{\"labels\": {\"a\": \"b\"}, \"ports\": 5432}|kubernetes.ports: '5432' is not a list",
                "{\"labels\": {\"a\": \"b\"}, \"retriable_http_codes\":"
                        + " 200}|kubernetes.retriable_http_codes: '200'",
                "{\"labels\": {\"a\": \"b\"}, \"cacert\": \"/nowhere\"}|kubernetes.cacert: /nowhere"
                        + " does not exist or is not readable",
            })
    void invalid_settings_are_reported(String section, String message) {
        assertThatExceptionOfType(IllegalArgumentException.class)
                .isThrownBy(() -> of(section))
                .withMessageStartingWith(message);
    }

    private Credentials credentials(String context, String kubeconfig) throws IOException {
        Path file = Files.writeString(Objects.requireNonNull(folder).resolve("config"), kubeconfig);
        return Credentials.of(
                of("{\"labels\": {\"a\": \"b\"}, \"context\": \"" + context + "\"}"),
                Map.of("KUBECONFIG", file.toString()),
                Objects.requireNonNull(folder).resolve("none"));
    }

    private static final String TWO_CONTEXTS =
            """
            current-context: one
            clusters: [{name: c, cluster: {server: 'https://10.0.0.1:6443'}}]
            users: [{name: u, user: {token: secret}}]
            contexts: [{name: one, context: {cluster: c, user: u}}, {name: two, context: {cluster: c, user: u}}]
            """;

    @Test
    void the_context_is_the_one_that_is_named_or_the_current_one() throws IOException {
        assertThat(credentials("two", TWO_CONTEXTS).source()).contains("the context two of ");
        assertThat(credentials("", TWO_CONTEXTS).source()).contains("the context one of ");
        assertThat(credentials("", TWO_CONTEXTS).server()).hasToString("https://10.0.0.1:6443/");
        assertThat(credentials("", TWO_CONTEXTS).toString()).doesNotContain("secret");
    }

    @Test
    void an_unknown_context_is_reported_with_the_available_ones() {
        assertThatExceptionOfType(IllegalArgumentException.class)
                .isThrownBy(() -> credentials("three", TWO_CONTEXTS))
                .withMessageStartingWith("kubernetes.context: 'three' not found in ")
                .withMessageEndingWith("available contexts: [one, two]");
    }

    @Test
    void an_invalid_kubeconfig_is_reported() {
        assertThatExceptionOfType(IllegalArgumentException.class)
                .isThrownBy(() -> credentials("", "- a list"))
                .withMessageContaining("is not a valid kubeconfig");
        assertThatExceptionOfType(IllegalArgumentException.class)
                .isThrownBy(() ->
                        Credentials.of(
                                of("{\"labels\": {\"a\": \"b\"}}"),
                                Map.of("HOME", "/nowhere"),
                                Path.of("/nowhere")))
                .withMessageContaining("run in a pod or set KUBECONFIG");
    }
}
