package io.tamada.dcs.etcd;

import io.grpc.ClientInterceptor;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.netty.buffer.ByteBufAllocator;
import io.grpc.netty.shaded.io.netty.buffer.UnpooledByteBufAllocator;
import io.grpc.netty.shaded.io.netty.channel.ChannelOption;
import io.grpc.netty.shaded.io.netty.channel.EventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.MultiThreadIoEventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.nio.NioIoHandler;
import io.grpc.netty.shaded.io.netty.channel.socket.nio.NioSocketChannel;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2SecurityUtil;
import io.grpc.netty.shaded.io.netty.handler.ssl.ApplicationProtocolConfig;
import io.grpc.netty.shaded.io.netty.handler.ssl.ApplicationProtocolNames;
import io.grpc.netty.shaded.io.netty.handler.ssl.ClientAuth;
import io.grpc.netty.shaded.io.netty.handler.ssl.JdkSslContext;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import io.grpc.netty.shaded.io.netty.handler.ssl.SupportedCipherSuiteFilter;
import io.grpc.stub.MetadataUtils;
import io.tamada.ha.model.internal.Errors;
import io.tamada.ha.port.PlatformThreads;
import io.tamada.io.tls.PemTls;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Keeps one gRPC channel to each etcd server in use.
final class Channels implements AutoCloseable {

    /// etcd disconnects clients that send keepalive pings more often than every 5 s.
    private static final int KEEPALIVE_SECONDS = 10;

    private static final int KEEPALIVE_TIMEOUT_SECONDS = 3;
    private static final int SHUTDOWN_TIMEOUT_MILLIS = 200;

    /// The one network thread for all connections. gRPC's shared thread is not used: it lives for a
    /// second after its last use, and an exiting JVM waits for threads that are blocked on the
    /// network.
    private final EventLoopGroup loop =
            new MultiThreadIoEventLoopGroup(
                    1, PlatformThreads.factory("etcd"), NioIoHandler.newFactory());

    /// The size limit of a response, which needs several times its size on the heap.
    private static final int MESSAGE_BYTES_MAX = 4_000_000;

    /// Allocates buffers without a pool. gRPC's pool retains 4 MB, and a few messages per minute do
    /// not need one.
    private static final ByteBufAllocator BUFFERS = new UnpooledByteBufAllocator(false);

    private static final ApplicationProtocolConfig HTTP2 =
            new ApplicationProtocolConfig(
                    ApplicationProtocolConfig.Protocol.ALPN,
                    ApplicationProtocolConfig.SelectorFailureBehavior.NO_ADVERTISE,
                    ApplicationProtocolConfig.SelectedListenerFailureBehavior.ACCEPT,
                    ApplicationProtocolNames.HTTP_2);

    private final EtcdServers servers;
    private final @Nullable PemTls tls;
    private final Map<Endpoint, ManagedChannel> open = new HashMap<>();

    /// The channels in use. A channel appears once for each call of [#hold] that has not been
    /// released.
    private final List<ManagedChannel> held = new ArrayList<>();

    private @Nullable SslContext context;
    private boolean encrypted;
    private boolean closed;

    Channels(EtcdServers servers, @Nullable PemTls tls) {
        this.servers = servers;
        this.tls = tls;
        this.encrypted = servers.areEncrypted();
    }

    /// Returns the channel to a server, and creates it on first use.
    ///
    /// @throws UncheckedIOException if the TLS files are unusable, the host name cannot be
    ///   resolved, or this is closed
    synchronized ManagedChannel to(Endpoint endpoint) {
        if (closed) {
            throw new UncheckedIOException("the DCS client is closed", new IOException());
        }
        prune();
        return open.computeIfAbsent(endpoint, this::connect);
    }

    /// Closes the channels of servers that are no longer known, or all channels if TLS was switched
    /// on or off. Calls in progress may finish, because a server can drop out of the list only
    /// because DNS rotates its answers.
    private void prune() {
        boolean all = encrypted != servers.areEncrypted();
        encrypted = servers.areEncrypted();
        List<Endpoint> known = servers.inOrder();
        open.entrySet()
                .removeIf(entry -> {
                    boolean gone = all || !known.contains(entry.getKey());
                    if (gone) {
                        closeUnlessHeld(entry.getValue());
                    }
                    return gone;
                });
    }

    /// Creates a channel to the server's IP address, so that gRPC uses neither its own resolver nor
    /// the JVM's HTTP proxy.
    private ManagedChannel connect(Endpoint endpoint) {
        NettyChannelBuilder builder =
                NettyChannelBuilder.forAddress(withoutHostName(endpoint.socket()))
                        .overrideAuthority(endpoint.authority())
                        .keepAliveTime(KEEPALIVE_SECONDS, TimeUnit.SECONDS)
                        .keepAliveTimeout(KEEPALIVE_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                        .maxInboundMessageSize(MESSAGE_BYTES_MAX)
                        .eventLoopGroup(loop)
                        .channelType(NioSocketChannel.class)
                        .withOption(ChannelOption.ALLOCATOR, BUFFERS)
                        .intercept(requiringLeader())
                        .disableRetry();
        return (tls == null || !encrypted
                        ? builder.usePlaintext()
                        : builder.sslContext(context(tls)))
                .build();
    }

    /// Removes the host name from a socket address, because gRPC rejects some host names.
    private static InetSocketAddress withoutHostName(InetSocketAddress socket) {
        return new InetSocketAddress(
                InetAddress.ofLiteral(socket.getAddress().getHostAddress()), socket.getPort());
    }

    /// Makes a server without an etcd leader reject requests and end watches. It would otherwise
    /// hold a request until its deadline, and keep a watch open without reporting changes.
    private static ClientInterceptor requiringLeader() {
        Metadata headers = new Metadata();
        headers.put(Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER), "true");
        return MetadataUtils.newAttachHeadersInterceptor(headers);
    }

    /// Returns the TLS context. The TLS files are not read before the first call, so that a member
    /// can start while they are being written.
    private SslContext context(PemTls files) {
        if (context == null) {
            try {
                context =
                        new JdkSslContext(
                                files.renewingContext(),
                                true,
                                Http2SecurityUtil.CIPHERS,
                                SupportedCipherSuiteFilter.INSTANCE,
                                HTTP2,
                                ClientAuth.NONE,
                                null,
                                false);
            } catch (IllegalArgumentException e) {
                throw new UncheckedIOException(Errors.text(e), new IOException(e));
            }
        }
        return context;
    }

    /// Forgets a channel that could not connect. gRPC would pause before its next try, and keep
    /// reporting the old failure until one succeeds.
    synchronized void discardFailed(Endpoint endpoint, ManagedChannel channel) {
        open.remove(endpoint, channel);
        channel.shutdown();
    }

    /// Closes the channel of a server that was only asked for its cluster ID.
    synchronized void retireUnlessPreferred(Endpoint endpoint) {
        if (servers.inOrder().indexOf(endpoint) != 0) {
            retire(endpoint);
        }
    }

    /// Makes later calls use a new channel. The present one closes when its calls have ended.
    synchronized void retire(Endpoint endpoint) {
        ManagedChannel channel = open.remove(endpoint);
        if (channel != null) {
            closeUnlessHeld(channel);
        }
    }

    /// Keeps a channel open until [#releaseHold] is called, even if it is retired. One attempt can
    /// need several requests: the request, a login, and the request again.
    ///
    /// @return false if the channel is already closed
    synchronized boolean hold(ManagedChannel channel) {
        return !channel.isShutdown() && held.add(channel);
    }

    synchronized void releaseHold(ManagedChannel channel) {
        held.remove(channel);
        if (!open.containsValue(channel)) {
            closeUnlessHeld(channel);
        }
    }

    private void closeUnlessHeld(ManagedChannel channel) {
        if (!held.contains(channel)) {
            channel.shutdown();
        }
    }

    @Override
    public synchronized void close() {
        closed = true;
        open.values().forEach(ManagedChannel::shutdownNow);
        held.forEach(ManagedChannel::shutdownNow);
        open.clear();
        loop.shutdownGracefully(0, SHUTDOWN_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
                .awaitUninterruptibly(SHUTDOWN_TIMEOUT_MILLIS);
    }
}
