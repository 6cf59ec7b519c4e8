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

/// A call of consul-client that makes one request, together with the options that the library's API cannot express.
///
/// @param mayResend whether the HTTP client may send the request again when its connection breaks
/// @param flag a query parameter to add
/// @param bodyEdit changes the JSON body
/// @param listed the key prefix, if the call lists keys. The keys of other applications are then removed from the response
record Call<T>(
        Function<Consul, T> invocation,
        boolean mayResend,
        @Nullable String flag,
        @Nullable Consumer<ObjectNode> bodyEdit,
        @Nullable String listed) {

    static <T> Call<T> of(Function<Consul, T> invocation) {
        return new Call<>(invocation, true, null, null, null);
    }

    static <T> Call<T> listing(String prefix, Function<Consul, T> invocation) {
        return new Call<>(invocation, true, null, null, prefix);
    }

    Call<T> atMostOnce() {
        return new Call<>(invocation, false, flag, bodyEdit, listed);
    }

    Call<T> withFlag(String name) {
        return new Call<>(invocation, mayResend, name, bodyEdit, listed);
    }

    Call<T> withBody(Consumer<ObjectNode> edit) {
        return new Call<>(invocation, mayResend, flag, edit, listed);
    }

    /// Adds the query parameter and the body edit to the request that consul-client has built.
    Request amend(Request request) throws IOException {
        Request.Builder amended = request.newBuilder();
        if (flag != null) {
            amended.url(request.url().newBuilder().addQueryParameter(flag, null).build());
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
