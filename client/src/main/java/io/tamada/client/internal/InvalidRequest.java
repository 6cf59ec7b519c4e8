package io.tamada.client.internal;

import io.tamada.client.ClientException;

/// A request that is invalid in the current cluster state. Nothing was sent.
public final class InvalidRequest extends ClientException {

    private static final long serialVersionUID = 1L;

    public InvalidRequest(String reason) {
        super(reason);
    }
}
