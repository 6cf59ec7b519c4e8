package io.tamada.ha.policy;

import io.tamada.ha.OperatorRequest;

/// An operator request that is waiting for a response.
public record PendingRequest(long id, OperatorRequest request) {}
