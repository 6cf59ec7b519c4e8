package io.tamada.dcs.consul;

import io.tamada.dcs.Json;
import io.tamada.dcs.internal.JsonExcerpt;
import io.tamada.ha.model.internal.Errors;
import io.tamada.io.tls.TlsFailures;
import java.io.IOException;
import java.net.ConnectException;
import java.net.UnknownHostException;
import java.util.Objects;
import okhttp3.MediaType;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import okhttp3.RequestBody;
import okhttp3.Response;
import okhttp3.ResponseBody;
import okio.BufferedSink;
import org.jspecify.annotations.Nullable;
import org.kiwiproject.consul.Consul;
import org.kiwiproject.consul.ConsulException;

/// One execution of a [ConsulCall]. It records what consul-client does not report: how often the
/// request was sent, and the status and text of the response.
///
/// Only [#cancel] is called from another thread.
final class CallAttempt<T> {

    private static final long ERROR_BYTES_MAX = 64 << 10;

    private final ConsulCall<T> call;
    private final String server;
    private int transmissions;
    private int status;
    private String error = "";
    private okhttp3.@Nullable Call running;
    private boolean cancelled;

    /// @param server the name of the server, for error messages
    CallAttempt(ConsulCall<T> call, String server) {
        this.call = call;
        this.server = server;
    }

    /// Blocks until there is a response, the connection fails, or the attempt is cancelled.
    ConsulReply<T> run(Consul consul) {
        try {
            T value = call.invocation().apply(consul);
            return new ConsulReply.Answered<>(status, error, value, transmissions > 1);
        } catch (ConsulException e) {
            return e.hasCode()
                    ? new ConsulReply.Answered<>(status, error, null, transmissions > 1)
                    : noResponse(Objects.requireNonNullElse(e.getCause(), e));
        } catch (RuntimeException e) {
            // consul-client throws various runtime exceptions for a malformed response.
            return noResponse(e);
        }
    }

    private ConsulReply<T> noResponse(Throwable cause) {
        String problem =
                switch (cause) {
                    case ConnectException _ -> "connection failed";
                    case UnknownHostException _ -> "cannot resolve the host name";
                    default ->
                            TlsFailures.describe(cause)
                                    .orElse(
                                            (status == 0 ? "no response: " : "invalid response: ")
                                                    + ConsulReply.oneLine(Errors.text(cause)));
                };
        return new ConsulReply.NoResponse<>(server + ": " + problem, transmissions > 0);
    }

    /// Sends the request that consul-client has built, and records the status of the response.
    Response proceed(OkHttpClient http, Request request) throws IOException {
        Request amended = call.amend(request);
        RequestBody body = amended.body();
        okhttp3.Call exchange =
                http.newCall(
                        body == null
                                ? amended
                                : amended.newBuilder()
                                        .method(amended.method(), new CountedBody(body))
                                        .build());
        begin(exchange);
        Response response = exchange.execute();
        try {
            Response own = withoutForeignKeys(response);
            check(own);
            return own;
        } catch (IOException e) {
            response.close();
            throw e;
        }
    }

    private Response withoutForeignKeys(Response response) throws IOException {
        String prefix = call.listedPrefix();
        if (prefix == null || response.code() != 200) {
            return response;
        }
        status = response.code();
        try (ResponseBody all = response.body()) {
            String own = JsonExcerpt.ownKeys(all.byteStream(), "Key", prefix);
            return response.newBuilder().body(ResponseBody.create(own, all.contentType())).build();
        }
    }

    private void check(Response response) throws IOException {
        if (response.isRedirect()) {
            throw new IOException("redirected to " + response.header("Location"));
        }
        if (response.body().source().request(Json.LENGTH_MAX + 1L)) {
            throw new IOException("the response is larger than " + Json.LENGTH_MAX + " bytes");
        }
        status = response.code();
        error = response.isSuccessful() ? "" : response.peekBody(ERROR_BYTES_MAX).string();
    }

    private synchronized void begin(okhttp3.Call started) throws IOException {
        if (cancelled) {
            throw new IOException("cancelled");
        }
        running = started;
    }

    /// Cancels the request. Nothing is sent or resent afterwards.
    synchronized void cancel() {
        cancelled = true;
        if (running != null) {
            running.cancel();
        }
    }

    /// A request body that counts how often the request is sent. OkHttp writes the body once for
    /// each transmission, and never resends a one-shot body.
    private final class CountedBody extends RequestBody {

        private final RequestBody body;

        CountedBody(RequestBody body) {
            this.body = body;
        }

        @Override
        public @Nullable MediaType contentType() {
            return body.contentType();
        }

        @Override
        public long contentLength() throws IOException {
            return body.contentLength();
        }

        @Override
        public boolean isOneShot() {
            return !call.mayResend();
        }

        @Override
        public void writeTo(BufferedSink sink) throws IOException {
            transmissions++;
            body.writeTo(sink);
        }
    }
}
