package io.tamada.client.internal;

import org.jspecify.annotations.Nullable;

/// The credentials and TLS settings for requests to members.
///
/// @param credentials `user:password` for basic authentication
/// @param insecure disables verification; with a client certificate, the chain is still verified
///   but the host name is not
/// @param cacert a PEM file with CA certificates; null for the platform's trust store
/// @param certfile a PEM file with the client's certificate, and its key unless `keyfile` is given
public record RestAccess(
        @Nullable String credentials,
        boolean insecure,
        @Nullable String cacert,
        @Nullable String certfile,
        @Nullable String keyfile,
        @Nullable String keyfilePassword) {

    /// Omits the secrets.
    @Override
    public String toString() {
        return "RestAccess[insecure="
                + insecure
                + ", cacert="
                + cacert
                + ", certfile="
                + certfile
                + "]";
    }
}
