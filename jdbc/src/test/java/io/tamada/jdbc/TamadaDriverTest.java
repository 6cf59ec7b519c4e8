package io.tamada.jdbc;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.time.Duration;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The driver with a REST API whose primary accepts TCP connections and never responds. The tests
/// with real clusters are in `dist`.
class TamadaDriverTest {

    private final InetAddress loopback = InetAddress.getByAddress(new byte[] {127, 0, 0, 1});
    private final ServerSocket server = new ServerSocket(0, 50, loopback);
    private final HttpServer api = HttpServer.create(new InetSocketAddress(loopback, 0), 0);
    private final String address = "127.0.0.1:" + api.getAddress().getPort();
    private final String url = "jdbc:tamada://" + address + "/shop";

    TamadaDriverTest() throws IOException {
        String document =
                """
                {"role": "primary", "timeline": 1, "patroni": {"scope": "shop", "name": "a"},
                 "members": [{"name": "a", "host": "127.0.0.1", "port": %d, "api_url": "http://%s/patroni"}]}
                """
                        .formatted(server.getLocalPort(), address);
        api.createContext(
                "/",
                exchange -> {
                    exchange.sendResponseHeaders(200, 0);
                    exchange.getResponseBody().write(document.getBytes(UTF_8));
                    exchange.close();
                });
        api.start();
    }

    @AfterEach
    void stop() throws IOException {
        api.stop(0);
        server.close();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    ?sslmode=nonsense            | Invalid sslmode value: nonsense
                    ?gssEncMode=nonsense         | Invalid gssEncMode value: nonsense
                    ?targetServerType=all        | Invalid targetServerType value: all
                    ?systemIdentifier=shop       | expected a number or any
                    ?service=undefined           | definition of the service undefined
                    ?port=6432                   | The parameter port is not supported
                    ?maxLag=soon                 | Invalid maxLag value: soon
                    ?maxLag=999999999999999GB    | Invalid maxLag value
                    ?loginTimeout=-1             | Invalid loginTimeout value: -1
                    ?restSsl=maybe               | expected true or false
                    ?restSslKey=key.pem          | restSslKey requires restSslCert
                    ?restSslRootCert=missing.pem | missing.pem
                    ?fallbackHosts=a:b           | Address 1 in fallbackHosts is invalid
                    ?password=secret%            | Invalid escape sequence in password
                    /more?password=secret        | The URL must have the form
                    """)
    void a_wrong_setting_is_named_and_not_retried(String suffix, String message) {
        assertThatThrownBy(() -> DriverManager.getConnection(url + suffix))
                .isInstanceOf(SQLException.class)
                .isNotInstanceOf(SQLTimeoutException.class)
                .hasMessageContaining(message)
                .hasMessageNotContaining("secret");
    }

    @Test
    void the_driver_follows_the_jdbc_contract() throws SQLException {
        TamadaDriver driver = new TamadaDriver();
        assertThat(DriverManager.getDriver(url)).isInstanceOf(TamadaDriver.class);
        assertThat(driver.connect("jdbc:other:shop", new Properties())).isNull();
        assertThatThrownBy(() -> driver.connect(null, null)).isInstanceOf(SQLException.class);
        assertThatThrownBy(() -> driver.acceptsURL(null)).isInstanceOf(SQLException.class);
        assertThatThrownBy(new TamadaDataSource()::getConnection).isInstanceOf(SQLException.class);
        assertThat(new TamadaDataSource().getLoginTimeout()).isZero();
        assertThat(driver.getPropertyInfo(url + "?maxLag=1MB&user=a%20b", null))
                .extracting(property -> property.name + "=" + property.value)
                .contains("maxLag=1MB", "user=a b");
    }

    @Test
    void the_login_timeout_ends_a_login_that_hangs() {
        TamadaDataSource source = new TamadaDataSource();
        source.setUrl(url + "?sslmode=disable&loginTimeout=1000");
        source.setLoginTimeout(1);
        assertThatThrownBy(() -> source.getConnection(null, null))
                .isInstanceOf(SQLTimeoutException.class)
                .hasMessageContaining("No primary accepted a connection within 1000 ms");
    }

    @Test
    void an_interrupt_ends_the_login_and_closes_its_socket() throws IOException {
        FutureTask<Boolean> interrupted =
                new FutureTask<>(() -> {
                    assertThatThrownBy(() -> DriverManager.getConnection(url + "?sslmode=disable"))
                            .hasMessageContaining("Interrupted");
                    return Thread.interrupted();
                });
        Thread caller = new Thread(interrupted);
        caller.start();
        try (Socket login = server.accept()) {
            assertThat(login.getInputStream().read()).isNotNegative();
            caller.interrupt();
            assertThat(interrupted).succeedsWithin(Duration.ofMinutes(1)).isEqualTo(true);
            assertThatThrownBy(login.getInputStream()::readAllBytes)
                    .isInstanceOf(SocketException.class);
        }
    }

    @Test
    void pools_with_different_urls_share_the_requests_to_a_member() {
        for (String other :
                List.of(
                        url + "?",
                        url + "2?targetServerType=secondary&",
                        url + "?fallbackHosts=127.0.0.1:" + server.getLocalPort() + "&")) {
            assertThatThrownBy(() -> DriverManager.getConnection(other + "loginTimeout=0.1"))
                    .isInstanceOf(SQLTimeoutException.class);
        }
        assertThat(Thread.getAllStackTraces().keySet())
                .filteredOn(thread -> thread.getName().endsWith("http://" + address))
                .singleElement()
                .matches(Thread::isDaemon);
    }

    @Test
    void a_connection_service_supplies_defaults(@TempDir Path folder) throws Exception {
        Path file =
                Files.writeString(
                        folder.resolve("services"),
                        "[shop]\nuser=clerk\ndbname=orders\nsslmode=verify-full\ntargetServerType=secondary\n");
        System.setProperty("org.postgresql.pgservicefile", file.toString());
        try {
            assertThat(
                            new TamadaDriver()
                                    .getPropertyInfo(
                                            "jdbc:tamada:postgresql://"
                                                    + address
                                                    + "/?service=shop&user=own",
                                            null))
                    .extracting(property -> property.name + "=" + property.value)
                    .contains(
                            "user=own",
                            "PGDBNAME=orders",
                            "sslmode=verify-full",
                            "targetServerType=secondary");
        } finally {
            System.clearProperty("org.postgresql.pgservicefile");
        }
    }
}
