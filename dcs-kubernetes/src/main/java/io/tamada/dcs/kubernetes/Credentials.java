package io.tamada.dcs.kubernetes;

import io.kubernetes.client.openapi.ApiClient;
import io.kubernetes.client.openapi.ApiException;
import io.kubernetes.client.util.ClientBuilder;
import io.kubernetes.client.util.KubeConfig;
import io.kubernetes.client.util.credentials.Authentication;
import io.kubernetes.client.util.credentials.ClientCertificateAuthentication;
import io.kubernetes.client.util.credentials.KubeconfigAuthentication;
import io.kubernetes.client.util.credentials.RefreshAuthentication;
import io.kubernetes.client.util.credentials.TokenFileAuthentication;
import io.tamada.ha.model.internal.Errors;
import io.tamada.io.file.InputReader;
import io.tamada.io.tls.PemTls;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import javax.net.ssl.SSLContext;
import javax.net.ssl.X509TrustManager;
import okhttp3.Headers;
import okhttp3.HttpUrl;
import okhttp3.OkHttpClient;
import org.jspecify.annotations.Nullable;

/// The address of the API server and the credentials for it, from a pod's service account or a
/// kubeconfig.
///
/// @param client verifies the server, and presents the token or client certificate
/// @param headers sent with every request
/// @param source the origin of the credentials, for messages
/// @param token a token that is refreshed periodically; null for static credentials
record Credentials(
        OkHttpClient client,
        HttpUrl server,
        Headers headers,
        String source,
        @Nullable RefreshAuthentication token) {

    /// The service account directory in every pod.
    static final Path SERVICE_ACCOUNT = Path.of("/var/run/secrets/kubernetes.io/serviceaccount");

    private static final Duration TOKEN_FILE_AGE = Duration.ofMinutes(1);

    /// How long a token from a kubeconfig is cached. Getting a new one may run an executable.
    private static final Duration TOKEN_AGE = Duration.ofMinutes(10);

    /// @param environment the environment variables of the process
    /// @throws IllegalArgumentException if no usable credentials are found
    static Credentials of(
            KubernetesSettings settings, Map<String, String> environment, Path serviceAccount) {
        Path token = serviceAccount.resolve("token");
        String host = environment.getOrDefault("KUBERNETES_SERVICE_HOST", "");
        String port = environment.getOrDefault("KUBERNETES_SERVICE_PORT", "443");
        try {
            if (!host.isBlank() && Files.isReadable(token)) {
                String address = host.indexOf(':') >= 0 ? "[" + host + "]" : host;
                return ofPod(settings, address + ":" + port, serviceAccount, token);
            }
            return ofFile(settings, environment);
        } catch (IOException e) {
            throw new IllegalArgumentException(
                    "kubernetes: cannot read the credentials: " + Errors.text(e), e);
        }
    }

    private static Credentials ofPod(
            KubernetesSettings settings, String address, Path serviceAccount, Path token)
            throws IOException {
        TokenFileAuthentication authentication =
                new TokenFileAuthentication(token.toString(), TOKEN_FILE_AGE);
        Path caCertificates = settings.cacert();
        PemTls tls =
                new PemTls(
                        "kubernetes",
                        caCertificates == null ? serviceAccount.resolve("ca.crt") : caCertificates,
                        null,
                        null,
                        true);
        ClientBuilder builder =
                new ClientBuilder()
                        .setBasePath("https://" + address)
                        .setAuthentication(authentication);
        return built(builder, "the service account's token " + token, authentication)
                .using(tls.renewingContext(), tls.trustManager());
    }

    /// Returns these credentials with another TLS context.
    ///
    /// @param trust required by OkHttp, but only the context verifies certificates
    private Credentials using(SSLContext tls, X509TrustManager trust) {
        OkHttpClient renewing =
                client.newBuilder().sslSocketFactory(tls.getSocketFactory(), trust).build();
        return new Credentials(renewing, server, headers, source, token);
    }

    private static Credentials ofFile(KubernetesSettings settings, Map<String, String> environment)
            throws IOException {
        Path file = file(environment);
        if (!Files.isReadable(file)) {
            throw new IllegalArgumentException(
                    "kubernetes: no service account found, and cannot read the kubeconfig "
                            + file
                            + "; run in a pod or set KUBECONFIG");
        }
        KubeConfig config = parsed(file);
        chooseContext(config, settings.context(), file);
        ClientBuilder builder = ClientBuilder.kubeconfig(config, TOKEN_AGE);
        Authentication found = builder.getAuthentication();
        if (found instanceof KubeconfigAuthentication wrapped) {
            found = wrapped.getDelegateAuthentication();
        }
        KubeconfigTls tls = new KubeconfigTls(file, config, settings.cacert(), found);
        if (found instanceof ClientCertificateAuthentication) {
            builder.setAuthentication(null);
        }
        Credentials read =
                built(
                        builder.setCertificateAuthority(null),
                        "the context " + config.getCurrentContext() + " of " + file,
                        found instanceof RefreshAuthentication token ? token : null);
        return read.using(tls.renewingContext(), tls.trustManager(config));
    }

    /// Uses the first file if several are listed, as the official client does.
    private static Path file(Map<String, String> environment) {
        String named = environment.getOrDefault("KUBECONFIG", "");
        return named.isBlank()
                ? Path.of(environment.getOrDefault("HOME", "/"), ".kube", "config")
                : Path.of(named.split(java.io.File.pathSeparator, -1)[0]);
    }

    static KubeConfig parsed(Path file) throws IOException {
        try {
            KubeConfig config = KubeConfig.loadKubeConfig(new StringReader(InputReader.text(file)));
            config.setFile(file.toAbsolutePath().toFile());
            return config;
        } catch (InputReader.Refused | RuntimeException e) {
            throw new IllegalArgumentException(
                    "kubernetes: " + file + " is not a valid kubeconfig: " + Errors.text(e), e);
        }
    }

    private static void chooseContext(KubeConfig config, @Nullable String wanted, Path file) {
        String context = wanted == null ? config.getCurrentContext() : wanted;
        if (context == null || !config.setContext(context) || config.getServer() == null) {
            throw new IllegalArgumentException(
                    "kubernetes.context: "
                            + (context == null
                                    ? "no current context is set"
                                    : "'" + context + "' not found")
                            + " in "
                            + file
                            + "; available contexts: "
                            + names(config.getContexts()));
        }
    }

    private static List<String> names(@Nullable List<?> contexts) {
        List<String> names = new ArrayList<>();
        for (Object context : contexts == null ? List.of() : contexts) {
            if (context instanceof Map<?, ?> map) {
                names.add(String.valueOf(map.get("name")));
            }
        }
        return names;
    }

    private static Credentials built(
            ClientBuilder builder, String source, @Nullable RefreshAuthentication token) {
        ApiClient client;
        HttpUrl server;
        try {
            client = builder.setApiClient(new LeanClient()).build();
            server = HttpUrl.get(client.getBasePath() + "/");
        } catch (RuntimeException e) {
            throw new IllegalArgumentException(
                    "kubernetes: " + source + " cannot be used: " + Errors.text(e), e);
        }
        return new Credentials(client.getHttpClient(), server, headers(client), source, token);
    }

    /// Returns the headers for basic authentication, which the API client adds itself and its HTTP
    /// client does not.
    private static Headers headers(ApiClient client) {
        Map<String, String> headers = new HashMap<>();
        try {
            client.updateParamsForAuth(
                    new String[] {"BearerToken"}, List.of(), headers, Map.of(), "", "GET", null);
        } catch (ApiException e) {
            throw new IllegalStateException(e);
        }
        return Headers.of(headers);
    }

    /// Makes the next request reload the token, after the server rejected it.
    void renew() {
        if (token != null) {
            token.setExpiry(Instant.MIN);
        }
    }

    @Override
    public String toString() {
        return "Credentials[" + server + ", " + source + "]";
    }
}
