package io.tamada.dcs.raft.wire;

import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/// How connections are protected. During a change, a node has more than one way.
///
/// @param secrets the accepted secrets, in the order in which they are tried
/// @param tls supplies the context for each new connection; null without TLS
/// @param plain whether connections without TLS are made and accepted
public record Protection(
        List<GroupSecret> secrets, @Nullable Supplier<SSLContext> tls, boolean plain) {

    /// How one connection is protected.
    record Way(GroupSecret secret, boolean tls) {}

    /// Returns the ways to connect, the preferred one first.
    List<Way> ways() {
        return Stream.of(true, false)
                .filter(secured -> secured ? tls != null : plain)
                .flatMap(secured -> secrets.stream().map(secret -> new Way(secret, secured)))
                .toList();
    }
}
