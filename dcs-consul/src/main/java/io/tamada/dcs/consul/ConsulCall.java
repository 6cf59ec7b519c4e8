package io.tamada.dcs.consul;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.util.function.Consumer;
import java.util.function.Function;
import okhttp3.Request;
import okhttp3.RequestBody;
import okio.Buffer;
import org.jspecify.annotations.Nullable;
import org.kiwiproject.consul.Consul;
import org.kiwiproject.consul.util.Jackson;

/// A call of consul-client that makes one request, together with the options that the library's API
/// cannot express.
///
/// @param mayResend whether the HTTP client may send the request again when its connection breaks
/// @param queryFlag a query parameter to add
/// @param bodyEdit changes the JSON body
/// @param listedPrefix the key prefix, if the call lists keys. The keys of other applications are
///   then removed from the response
record ConsulCall<T>(
        Function<Consul, T> invocation,
        boolean mayResend,
        @Nullable String queryFlag,
        @Nullable Consumer<ObjectNode> bodyEdit,
        @Nullable String listedPrefix) {

    static <T> ConsulCall<T> of(Function<Consul, T> invocation) {
        return new ConsulCall<>(invocation, true, null, null, null);
    }

    static <T> ConsulCall<T> listing(String prefix, Function<Consul, T> invocation) {
        return new ConsulCall<>(invocation, true, null, null, prefix);
    }

    ConsulCall<T> atMostOnce() {
        return new ConsulCall<>(invocation, false, queryFlag, bodyEdit, listedPrefix);
    }

    ConsulCall<T> withFlag(String name) {
        return new ConsulCall<>(invocation, mayResend, name, bodyEdit, listedPrefix);
    }

    ConsulCall<T> withBody(Consumer<ObjectNode> edit) {
        return new ConsulCall<>(invocation, mayResend, queryFlag, edit, listedPrefix);
    }

    /// Adds the query parameter and the body edit to the request that consul-client has built.
    Request amend(Request request) throws IOException {
        Request.Builder amended = request.newBuilder();
        if (queryFlag != null) {
            amended.url(request.url().newBuilder().addQueryParameter(queryFlag, null).build());
        }
        RequestBody body = request.body();
        if (bodyEdit != null && body != null) {
            Buffer bytes = new Buffer();
            body.writeTo(bytes);
            ObjectNode json = Jackson.MAPPER.readValue(bytes.readByteArray(), ObjectNode.class);
            bodyEdit.accept(json);
            amended.method(
                    request.method(),
                    RequestBody.create(Jackson.MAPPER.writeValueAsBytes(json), body.contentType()));
        }
        return amended.build();
    }
}
