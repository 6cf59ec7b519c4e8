package io.tamada.dcs.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.model.ConfigDocument;
import io.tamada.testkit.Certificates;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The API server answers an expired client certificate with 401 and keeps the connection open.
@Tag("full")
class KubeconfigRenewalTest extends OnApiServer {

    @TempDir private Path own;

    /// Only the renewed certificates may learn that the object is absent.
    @BeforeAll
    static void grantRights() throws IOException {
        server().acceptClientCertificates();
        server().kill();
        server().start();
        server().ask(
                        "POST",
                        "/apis/rbac.authorization.k8s.io/v1/clusterrolebindings",
                        """
                        metadata: {name: renewed}
                        roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: cluster-admin}
                        subjects: [{kind: User, name: renewed-file}, {kind: User, name: renewed-data}]
                        """);
    }

    @Test
    void renewed_files_apply_without_a_restart() throws Exception {
        Certificates authority = server().authority();
        Certificates.Signed expired = authority.signExpired("expired-file");
        Certificates.Signed renewed = authority.signRsa("renewed-file", "127.0.0.1");
        copy(Certificates.authority(own.resolve("stranger")).ca(), "ca.crt");
        copy(expired.certificate(), "client.crt");
        copy(expired.key(), "client.key");
        configure(
                "certificate-authority: ca.crt",
                "client-certificate: client.crt, client-key: client.key");
        KubernetesApi api = open();
        assertThat(ask(api)).contains("TLS failure: the peer's certificate is not trusted");

        copy(authority.ca(), "ca.crt");
        assertThat(ask(api)).contains("status=401");

        copy(renewed.certificate(), "client.crt");
        assertThat(ask(api)).as("the key has not arrived yet").contains("status=401");

        copy(authority.oldRsaKey("renewed-file"), "client.key");
        assertThat(ask(api)).contains("status=404");
    }

    @Test
    void a_renewed_kubeconfig_applies_without_a_restart() throws Exception {
        embed(server().authority().signExpired("expired-data"));
        KubernetesApi api = open();
        assertThat(ask(api)).contains("status=401");

        Files.writeString(own.resolve("config"), "current-context: test\nclusters: [{na");
        assertThat(ask(api)).as("the file is half written").contains("status=401");

        embed(server().authority().signRsa("renewed-data", "127.0.0.1"));
        assertThat(ask(api)).contains("status=404");
    }

    private void embed(Certificates.Signed client) throws IOException {
        configure(
                "certificate-authority-data: " + base64(server().authority().ca()),
                "client-certificate-data: %s, client-key-data: %s"
                        .formatted(base64(client.certificate()), base64(client.key())));
    }

    private static String base64(Path file) throws IOException {
        return Base64.getEncoder().encodeToString(Files.readAllBytes(file));
    }

    private void copy(Path source, String name) throws IOException {
        Files.write(own.resolve(name), Files.readAllBytes(source));
    }

    private void configure(String cluster, String user) throws IOException {
        Files.writeString(
                own.resolve("config"),
                """
                current-context: test
                clusters: [{name: test, cluster: {server: 'https://127.0.0.1:%d', %s}}]
                users: [{name: test, user: {%s}}]
                contexts: [{name: test, context: {cluster: test, user: test}}]
                """
                        .formatted(server().port(), cluster, user));
    }

    private KubernetesApi open() {
        KubernetesSettings settings =
                KubernetesSettings.of(
                        ConfigDocument.of(Map.of("labels", Map.of("application", "tamada"))));
        Map<String, String> environment = Map.of("KUBECONFIG", own.resolve("config").toString());
        return closing(
                new KubernetesApi(
                        settings, Credentials.of(settings, environment, own.resolve("no-pod"))));
    }

    private static String ask(KubernetesApi api) throws InterruptedException {
        return api.sendRequest(ApiRequest.get("default", "configmaps", "absent"), soon())
                .toString();
    }
}
