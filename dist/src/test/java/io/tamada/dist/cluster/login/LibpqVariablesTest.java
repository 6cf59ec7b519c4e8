package io.tamada.dist.cluster.login;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dist.Programs;
import io.tamada.dist.cluster.fixture.Clusters;
import io.tamada.harness.Account;
import io.tamada.harness.Cluster;
import io.tamada.harness.Member;
import io.tamada.harness.Shell;
import io.tamada.pg.internal.Credentials;
import io.tamada.pg.internal.Secret;
import io.tamada.pg.sql.ServerAddress;
import io.tamada.pg.sql.Sql;
import io.tamada.testkit.Certificates;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// libpq's environment variables for connection security also apply to the agent and to
/// `tamadactl`.
@Tag("integration")
@Tag("full")
class LibpqVariablesTest {
    /// The variables, and whether they admit the server. `@` is the test's directory.
    private static final String QUERIES =
            """
            PGSSLMODE=verify-full PGSSLROOTCERT=@/pki/ca.crt PGCHANNELBINDING=require | yes
            PGSSLMODE=require PGREQUIREAUTH=oauth,scram-sha-256 PGSSLMAXPROTOCOLVERSION=TLSv1.2 | yes
            PGSSLMODE=disable                                                       | no
            PGSSLMODE=verify-ca PGSSLROOTCERT=@/other/ca.crt                        | no
            PGSSLMODE=require PGSSLROOTCERT=@/other/ca.crt                          | no
            PGSSLMODE=verify-ca PGSSLROOTCERT=@/pki/ca.crt PGSSLCRL=@/revoked.crl   | no
            PGSSLMODE=require PGSSLMINPROTOCOLVERSION=TLSv1.3                       | no
            PGREQUIREAUTH=md5                                                       | no
            PGGSSENCMODE=require                                                    | no
            """;

    @TempDir private Path folder;

    @RegisterExtension private final Clusters clusters = new Clusters();

    @Test
    void libpq_variables_apply_to_replication_and_queries_but_not_to_the_unix_socket()
            throws Exception {
        Certificates authority = Certificates.authority(folder.resolve("pki"));
        Certificates.authority(folder.resolve("other"));
        Certificates.Signed signed = authority.sign("server", "127.0.0.1");
        Path pem =
                Files.setPosixFilePermissions(
                        signed.both(), PosixFilePermissions.fromString("rw-------"));
        revoke(authority, signed);
        Cluster cluster =
                clusters.pair(folder)
                        .parameters(
                                "ssl: 'on'",
                                "ssl_max_protocol_version: TLSv1.2",
                                "ssl_cert_file: " + pem,
                                "ssl_key_file: " + pem)
                        .settings(
                                "postgresql: {pg_hba: [local all all trust, local replication all trust, hostssl all all all scram-sha-256, hostssl replication all all scram-sha-256]}")
                        .environment("PGSSLMODE", "verify-full")
                        .environment("PGSSLROOTCERT", authority.ca().toString())
                        .start();
        cluster.awaitHealthy();
        Member standby = cluster.standbys().getFirst();
        assertThat(Files.readString(standby.data().resolve("postgresql.conf")))
                .contains("sslmode=verify-full sslrootcert=" + authority.ca());

        SoftAssertions softly = new SoftAssertions();
        for (String line : QUERIES.lines().toList()) {
            List<String> cells = Stream.of(line.split("\\|")).map(String::strip).toList();
            Map<String, String> environment =
                    new HashMap<>(Map.of("PGPASSWORD", Account.SUPERUSER.password()));
            Stream.of(cells.getFirst().replace("@", folder.toString()).split(" "))
                    .map(pair -> pair.split("=", 2))
                    .forEach(pair -> environment.put(pair[0], pair[1]));
            Shell.Result result =
                    new Shell(folder, environment)
                            .attempt(
                                    "",
                                    Programs.agent().resolveSibling("tamadactl"),
                                    "-c",
                                    standby.configuration(),
                                    "query",
                                    "-U",
                                    "postgres",
                                    "-c",
                                    "SELECT 1");
            softly.assertThat(result.code())
                    .as("%s: %s", line, result)
                    .isEqualTo(cells.getLast().equals("yes") ? 0 : 3);
        }

        Map<String, String> tls =
                Map.of(
                        "sslmode",
                        "verify-ca",
                        "sslrootcert",
                        authority.ca().toString(),
                        "sslcrl",
                        folder.resolve("revoked.crl").toString());
        softly.assertThatThrownBy(() -> logInAsAgent(standby, tls))
                .hasStackTraceContaining("is revoked");
        softly.assertAll();
    }

    private static void logInAsAgent(Member member, Map<String, String> tls) throws SQLException {
        Sql.open(
                        new Sql.Target(
                                new ServerAddress(
                                        "127.0.0.1", Integer.toString(member.postgresPort())),
                                false,
                                "postgres",
                                new Credentials(
                                        "postgres",
                                        Secret.of(Account.SUPERUSER.password()),
                                        null,
                                        tls),
                                "test",
                                Sql.Replication.NO,
                                false,
                                Cluster.TIMEOUT,
                                Cluster.TIMEOUT,
                                "",
                                false))
                .close();
    }

    private void revoke(Certificates authority, Certificates.Signed signed) throws Exception {
        Files.writeString(folder.resolve("index"), "");
        Files.writeString(
                folder.resolve("ca.cnf"),
                "[ca]\ndefault_ca=own\n[own]\ndatabase=index\ndefault_md=sha256\ndefault_crl_days=1\ncertificate=%s\nprivate_key=%s\n"
                        .formatted(authority.ca(), authority.encryptedKey("ca", "open")));
        new Shell(folder, Map.of())
                .run(
                        "openssl",
                        "ca",
                        "-config",
                        "ca.cnf",
                        "-passin",
                        "pass:open",
                        "-revoke",
                        signed.certificate());
        new Shell(folder, Map.of())
                .run(
                        "openssl",
                        "ca",
                        "-config",
                        "ca.cnf",
                        "-passin",
                        "pass:open",
                        "-gencrl",
                        "-out",
                        "revoked.crl");
    }
}
