package io.tamada.pg.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tamada.ha.port.PlatformThreads;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Properties;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;

class TcpSocketTest {

    @Test
    void an_interrupt_ends_the_drivers_wait_for_an_unresponsive_server() throws Exception {
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Properties login = new Properties();
            login.setProperty("user", "app");
            login.setProperty("sslmode", "disable");
            String url = "jdbc:postgresql://127.0.0.1:" + server.getLocalPort() + "/postgres";
            FutureTask<Connection> task = new FutureTask<>(() -> DriverLogin.connect(url, login));
            Thread thread = PlatformThreads.start("task", task);
            try (Socket accepted = server.accept()) {
                assertThat(accepted.getInputStream().read()).isNotNegative();
                thread.interrupt();
                assertThatThrownBy(task::get).hasCauseInstanceOf(SQLException.class);
            }
        }
    }

    @Test
    void a_host_name_that_the_driver_left_for_a_proxy_is_resolved() throws Exception {
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                Socket socket = new TcpSocket()) {
            socket.connect(InetSocketAddress.createUnresolved("127.0.0.1", server.getLocalPort()));
            assertThat(socket.isConnected()).isTrue();
        }
    }
}
