package io.tamada.dcs.raft.wire;

import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/// The passwords and TLS settings for connections. While these are being changed, a node accepts
/// both the old and the new ones.
///
/// @param secrets the accepted secrets, in the order in which they are tried
/// @param tls supplies the context for each new connection; null without TLS
/// @param plain whether connections without TLS are made and accepted
public record ConnectionSecurity(
        List<GroupSecret> secrets, @Nullable Supplier<SSLContext> tls, boolean plain) {

    /// The secret of one connection, and whether it uses TLS.
    record SecurityMode(GroupSecret secret, boolean tls) {}

    /// Returns the allowed combinations of secret and TLS, with the preferred one first.
    List<SecurityMode> modes() {
        return Stream.of(true, false)
                .filter(secured -> secured ? tls != null : plain)
                .flatMap(secured ->
                        secrets.stream().map(secret -> new SecurityMode(secret, secured)))
                .toList();
    }
}
