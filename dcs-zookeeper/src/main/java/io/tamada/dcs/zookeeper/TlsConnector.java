package io.tamada.dcs.zookeeper;

import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.ssl.SslHandler;
import io.tamada.io.tls.TlsFailures;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import org.jspecify.annotations.Nullable;

/// Encrypts each channel when it connects, and remembers the latest TLS failure.
@ChannelHandler.Sharable
final class TlsConnector extends ChannelDuplexHandler {

    private final SSLContext context;
    private final AtomicReference<@Nullable Failure> latest = new AtomicReference<>();

    private record Failure(@Nullable SocketAddress server, String problem) {}

    TlsConnector(SSLContext context) {
        this.context = context;
    }

    /// Returns the latest TLS failure; null if a server has responded since, or the failing server
    /// has become unreachable.
    @Nullable String problem() {
        Failure failure = latest.get();
        return failure == null
                ? null
                : Objects.toString(failure.server(), "a server") + ": " + failure.problem();
    }

    @Override
    public void connect(
            ChannelHandlerContext channel,
            SocketAddress remote,
            SocketAddress local,
            ChannelPromise connected)
            throws Exception {
        InetSocketAddress server = (InetSocketAddress) remote;
        SSLEngine engine = context.createSSLEngine(server.getHostString(), server.getPort());
        engine.setUseClientMode(true);
        SSLParameters parameters = engine.getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        engine.setSSLParameters(parameters);
        SslHandler tls = new SslHandler(engine);
        // The client has its own connection timeout.
        tls.setHandshakeTimeoutMillis(0);
        channel.pipeline().addFirst(tls);
        var _ =
                connected.addListener(result -> {
                    Failure failure = latest.get();
                    if (!result.isSuccess() && failure != null && remote.equals(failure.server())) {
                        latest.compareAndSet(failure, null);
                    }
                });
        super.connect(channel, remote, local, connected);
    }

    @Override
    public void channelRead(ChannelHandlerContext channel, Object message) throws Exception {
        latest.set(null);
        super.channelRead(channel, message);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext channel, Throwable cause) throws Exception {
        TlsFailures.describe(cause)
                .ifPresent(problem ->
                        latest.set(new Failure(channel.channel().remoteAddress(), problem)));
        super.exceptionCaught(channel, cause);
    }
}
