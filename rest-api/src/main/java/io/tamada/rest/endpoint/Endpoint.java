package io.tamada.rest.endpoint;

import io.tamada.rest.http.Request;
import io.tamada.rest.http.Response;

/// Answers one kind of request.
@FunctionalInterface
public interface Endpoint {

    /// May take as long as the command does; throws only when the server stops.
    Response answer(Request request) throws InterruptedException;
}
