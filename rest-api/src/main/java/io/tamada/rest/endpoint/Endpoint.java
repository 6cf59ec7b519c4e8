package io.tamada.rest.endpoint;

import io.tamada.rest.http.Request;
import io.tamada.rest.http.Response;

/// Handles one kind of request.
@FunctionalInterface
public interface Endpoint {

    /// Blocks for as long as the command takes. Throws only when the server stops.
    Response handle(Request request) throws InterruptedException;
}
