package io.tamada.pg.login;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.tamada.pg.ServerFixture;
import io.tamada.pg.TestServer;
import io.tamada.pg.internal.Credentials;
import io.tamada.pg.internal.Secret;
import io.tamada.pg.sql.Sql;
import io.tamada.testkit.Certificates;
import io.tamada.testkit.internal.Eventually;
import java.nio.charset.StandardCharsets;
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
                        key.toString(),
                        "sslcrl",
                        folder.resolve("root.crl").toString());
        try (Connection connection =
                server.connect(new Credentials(user, null, Secret.of("open"), tls))) {
            return String.valueOf(Sql.one(connection, "SELECT current_user"));
        }
    }

    @Test
    void every_pem_form_logs_in_and_a_wrong_file_is_named() throws Exception {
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

    /// Runs a script with the function `revoke CA_CERTIFICATE CA_KEY CERTIFICATE`.
    private void openssl(String script) throws Exception {
        String revoke =
                """
                umask 077
                printf '[ca]\\ndefault_ca=a\\n[a]\\ndatabase=index\\ndefault_md=sha256\\n' > ca.cnf
                revoke() {
                    : > index
                    openssl ca -config ca.cnf -cert $1 -keyfile $2 -revoke $3
                    openssl ca -config ca.cnf -cert $1 -keyfile $2 -gencrl -crldays 1 -out root.crl
                }
                """;
        Process process =
                new ProcessBuilder("sh", "-ec", revoke + script)
                        .directory(folder.toFile())
                        .redirectErrorStream(true)
                        .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
    }

    @Test
    void a_revoked_server_or_ca_is_refused_with_every_form_of_key() throws Exception {
        Certificates authority = start();
        Path pem = authority.signRsa("rsa", "127.0.0.1").key();
        openssl(
                """
                new() { openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=$1 -keyout $1.key -out $1.crt $2; }
                new root
                new middle '-CA root.crt -CAkey root.key'
                new own '-CA middle.crt -CAkey middle.key'
                new other '-CA middle.crt -CAkey middle.key'
                cat root.crt middle.crt > both.crt
                cp own.crt pki/server.crt
                cp own.key pki/server.key
                openssl pkcs8 -topk8 -nocrypt -in pki/rsa.key -outform DER -out rsa.pk8
                openssl pkcs8 -topk8 -v1 PBE-SHA1-3DES -passout pass:open -in pki/rsa.key -outform DER -out rsa.der
                openssl pkcs12 -export -name user -passout pass:open -in pki/rsa.crt -inkey pki/rsa.key -out rsa.p12
                revoke middle.crt middle.key other.crt
                """);
        Path ca = folder.resolve("both.crt");
        List<Path> keys =
                List.of(
                        pem,
                        folder.resolve("rsa.pk8"),
                        folder.resolve("rsa.der"),
                        folder.resolve("rsa.p12"));
        server.sql("SELECT pg_reload_conf()");
        Eventually.await(
                "the server has its new certificate",
                () -> catchThrowable(() -> logIn("rsa", ca, pem)) == null);

        for (Path key : keys) {
            assertThat(logIn("rsa", ca, key)).isEqualTo("rsa");
        }
        for (String revoked :
                List.of("middle.crt middle.key own.crt", "root.crt root.key middle.crt")) {
            openssl("revoke " + revoked);
            for (Path key : keys) {
                assertThatThrownBy(() -> logIn("rsa", ca, key), "%s with %s", revoked, key)
                        .hasMessageContaining("is revoked");
            }
        }
    }

    /// The server hangs up while the client still writes, so the error depends on timing.
    @Test
    void an_expired_certificate_is_never_taken_for_a_hung_server() throws Exception {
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
