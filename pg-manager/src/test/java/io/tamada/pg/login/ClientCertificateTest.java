package io.tamada.pg.login;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tamada.pg.ServerFixture;
import io.tamada.pg.TestServer;
import io.tamada.pg.internal.Credentials;
import io.tamada.pg.internal.Secret;
import io.tamada.pg.sql.Sql;
import io.tamada.testkit.Certificates;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The agent logs in with every form of key that libpq reads.
@Tag("integration")
class ClientCertificateTest extends ServerFixture {

    @SuppressWarnings("NullAway.Init") // Each test starts the server.
    private TestServer server;

    private Certificates start() throws Exception {
        Certificates authority = Certificates.authority(folder.resolve("pki"));
        Certificates.Signed own = authority.sign("server", "127.0.0.1");
        Files.setPosixFilePermissions(own.key(), PosixFilePermissions.fromString("rw-------"));
        Map<String, String> parameters =
                Map.of(
                        "unix_socket_directories",
                        folder.toString(),
                        "ssl",
                        "on",
                        "ssl_ca_file",
                        authority.ca().toString(),
                        "ssl_cert_file",
                        own.certificate().toString(),
                        "ssl_key_file",
                        own.key().toString());
        server =
                server(
                        "one",
                        Map.of(
                                "parameters",
                                parameters,
                                "pg_hba",
                                List.of("hostssl all rsa,ec all cert", "host all all all md5")));
        server.bootstrap();
        server.sql("CREATE ROLE rsa LOGIN; CREATE ROLE ec LOGIN; SELECT 1");
        return authority;
    }

    private String logIn(String user, Path authority, Path key) throws SQLException {
        Map<String, String> tls =
                Map.of(
                        "sslmode",
                        "verify-ca",
                        "sslrootcert",
                        authority.toString(),
                        "sslcert",
                        folder.resolve("pki").resolve(user + ".crt").toString(),
                        "sslkey",
                        key.toString());
        try (Connection connection =
                server.connect(new Credentials(user, null, Secret.of("open"), tls))) {
            return String.valueOf(Sql.one(connection, "SELECT current_user"));
        }
    }

    @Test
    void everyPemFormLogsInAndAWrongFileIsNamed() throws Exception {
        Certificates authority = start();
        Path ca = authority.ca();
        Certificates.Signed rsa = authority.signRsa("rsa", "127.0.0.1");
        Certificates.Signed ec = authority.sign("ec", "127.0.0.1");

        for (Path key :
                List.of(
                        rsa.key(),
                        rsa.both(),
                        authority.oldRsaKey("rsa"),
                        authority.encryptedKey("rsa", "open"))) {
            assertThat(logIn("rsa", ca, key)).isEqualTo("rsa");
        }
        assertThat(logIn("ec", ca, ec.key())).isEqualTo("ec");
        assertThatThrownBy(() -> logIn("ec", ca, rsa.key()))
                .isInstanceOfSatisfying(
                        SQLException.class,
                        e ->
                                assertThat(Sql.problem(e))
                                        .contains(rsa.key().toString(), "does not match"));
        Path stranger = Certificates.authority(folder.resolve("other")).ca();
        assertThatThrownBy(() -> logIn("ec", stranger, ec.key())).hasMessageContaining("SSL error");
    }

    /// The server hangs up while the client still writes, so the error depends on timing.
    @Test
    void anExpiredCertificateIsNeverTakenForAHungServer() throws Exception {
        Certificates authority = start();
        Path key = authority.signExpired("ec").key();

        for (int i = 0; i < 50; i++) {
            assertThatThrownBy(() -> logIn("ec", authority.ca(), key))
                    .isInstanceOfSatisfying(
                            SQLException.class,
                            e -> {
                                assertThat(Sql.isUnanswered(e)).as("%s", e).isFalse();
                                assertThat(Sql.problem(e)).contains("rejects our certificate");
                            });
        }
    }
}
