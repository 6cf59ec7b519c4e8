package io.tamada.node.pooler;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardProtocolFamily;
import java.net.StandardSocketOptions;
import java.nio.channels.ServerSocketChannel;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@EnabledOnOs(OS.LINUX)
class ListeningSocketsTest {

    /// Java's default is an IPv6 socket, where the host has them.
    private static ServerSocketChannel listen(boolean ipv4, String host, int port)
            throws IOException {
        return (ipv4
                        ? ServerSocketChannel.open(StandardProtocolFamily.INET)
                        : ServerSocketChannel.open())
                .setOption(StandardSocketOptions.SO_REUSEPORT, true)
                .bind(new InetSocketAddress(host, port));
    }

    @ParameterizedTest
    @CsvSource({
        "true, 127.0.0.1, 127.0.0.1, 2",
        "false, 127.0.0.1, 127.0.0.1, 2",
        "true, 0.0.0.0, 0.0.0.0, 2",
        "false, 0.0.0.0, 0.0.0.0, 2",
        "true, 127.0.0.1, 127.0.0.2, 1"
    })
    void counts_the_sockets_that_share_an_address(
            boolean ipv4, String first, String second, int count) throws IOException {
        try (ServerSocketChannel one = listen(ipv4, first, 0)) {
            int port = one.socket().getLocalPort();
            assertThat(ListeningSockets.count("127.0.0.1", port)).isOne();
            try (ServerSocketChannel _ = listen(ipv4, second, port)) {
                assertThat(ListeningSockets.count("127.0.0.1", port)).isEqualTo(count);
                assertThat(ListeningSockets.count("198.51.100.1", port))
                        .as("another host")
                        .isZero();
            }
        }
    }
}
