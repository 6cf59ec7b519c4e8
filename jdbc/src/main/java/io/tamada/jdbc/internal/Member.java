package io.tamada.jdbc.internal;

import org.jspecify.annotations.Nullable;

/// A member as the cluster lists it. An address is null if the member has not published a valid
/// one.
public record Member(
        String name, @Nullable Endpoint api, @Nullable Address postgres, boolean noLoadBalance) {}
