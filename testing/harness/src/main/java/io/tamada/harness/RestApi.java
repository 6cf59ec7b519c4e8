package io.tamada.harness;

import io.tamada.dcs.Json;
import io.tamada.io.tls.PemTls;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A member's REST API, as a load balancer and an operator use it.
public final class RestApi {

    private static final Duration HEALTH_CHECK_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration COMMAND_TIMEOUT = Duration.ofSeconds(90);

    private static final HttpClient HTTP =
            HttpClient.newBuilder()
                    .version(HttpClient.Version.HTTP_1_1)
                    .sslContext(new PemTls("harness", null, null, null, false).context())
                    .build();

    private final String base;

    /// @param base the scheme and the address
    RestApi(String base) {
        this.base = base;
    }

    public URI uri(String path) {
        return URI.create(base + path);
    }

    /// The status code of a health check; 0 when it is not answered in time.
    public int status(String path) {
        try {
            return send(request(path, HEALTH_CHECK_TIMEOUT)).statusCode();
        } catch (IOException e) {
            return 0;
        }
    }

    public HttpResponse<String> get(String path) throws IOException {
        return send(request(path, READ_TIMEOUT));
    }

    /// The body of a successful `GET`.
    public JsonTree json(String path) throws IOException {
        return JsonTree.of(successful(get(path)).body());
    }

    /// The body of a successful `GET` with the operator's login.
    public String read(String path) throws IOException {
        return successful(send(asOperator(path).GET())).body();
    }

    /// The dynamic configuration.
    public JsonTree configuration() throws IOException {
        return JsonTree.of(read("/config"));
    }

    /// Sends a command as the operator, and waits for its result.
    public HttpResponse<String> post(String path, Map<String, Object> body) throws IOException {
        return command("POST", path, body);
    }

    /// Changes the dynamic configuration.
    public void configure(Map<String, Object> changes) throws IOException {
        successful(command("PATCH", "/config", changes));
    }

    /// Changes the tags of any member. A null value removes the tag.
    public void tag(String member, Map<String, ? extends @Nullable Object> tags)
            throws IOException {
        successful(command("PATCH", "/members/" + member + "/tags", tags));
    }

    static HttpResponse<String> successful(HttpResponse<String> response) throws IOException {
        if (response.statusCode() != 200) {
            throw new IOException(response + ": " + response.body());
        }
        return response;
    }

    private HttpResponse<String> command(
            String method, String path, Map<String, ? extends @Nullable Object> body)
            throws IOException {
        return send(
                asOperator(path)
                        .method(method, HttpRequest.BodyPublishers.ofString(Json.compact(body))));
    }

    private HttpRequest.Builder asOperator(String path) {
        byte[] login =
                (Account.OPERATOR.user() + ":" + Account.OPERATOR.password())
                        .getBytes(StandardCharsets.UTF_8);
        return request(path, COMMAND_TIMEOUT)
                .header("Authorization", "Basic " + Base64.getEncoder().encodeToString(login));
    }

    private HttpRequest.Builder request(String path, Duration timeout) {
        return HttpRequest.newBuilder(uri(path)).timeout(timeout);
    }

    private static HttpResponse<String> send(HttpRequest.Builder request) throws IOException {
        try {
            return HTTP.send(request.build(), HttpResponse.BodyHandlers.ofString());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
    }
}
