package io.tamada.dist.cluster.login;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dist.Programs;
import io.tamada.dist.cluster.fixture.Clusters;
import io.tamada.dist.cluster.fixture.Verdicts;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.harness.Account;
import io.tamada.harness.Cluster;
import io.tamada.harness.ClusterBuilder;
import io.tamada.harness.Dcs;
import io.tamada.harness.JsonTree;
import io.tamada.harness.Member;
import io.tamada.harness.PrivateFiles;
import io.tamada.harness.Shell;
import io.tamada.harness.YamlText;
import io.tamada.testkit.Certificates;
import io.tamada.testkit.internal.Freezer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// Logins that libpq can make, and the JDBC driver by itself cannot or makes differently.
@Tag("integration")
@Tag("full")
class LoginsTest {
    /// The role, its settings, the environment, and whether the agent can use this for its own
    /// server. The role's name selects the method in `pg_hba`; `@` is the test's directory.
    private static final String SET_UPS =
            """
            scram | password=secret                                             |                                   | yes
            scram |                                                             | PGPASSWORD=secret                 | yes
            scram |                                                             | PGPASSFILE=@/home/.pgpass         | yes
            scram |                                                             | HOME=@/home                       | no
            scram |                                                             | PGSERVICEFILE=@/services PGSERVICE=db | no
            scram | password=secret sslmode=verify-ca sslrootcert=@/pki/ca.crt  |                                   | yes
            scram | password=secret sslmode=verify-ca                           | PGSSLROOTCERT=@/pki/ca.crt        | yes
            scram | password=secret sslmode=verify-ca                           | HOME=@/home                       | yes
            scram | password=secret sslmode=verify-full sslrootcert=system      | SSL_CERT_FILE=@/pki/ca.crt        | yes
            scram | password=secret sslrootcert=system                          | SSL_CERT_FILE=@/pki/ca.crt        | yes
            scram | password=secret sslmode=require channel_binding=require     |                                   | yes
            scram | password=secret sslmode=require sslnegotiation=direct       |                                   | yes
            scram | password=secret gssencmode=prefer                           |                                   | yes
            scram | password=secret gssencmode=require                          | KRB5CCNAME=@/ticket               | no
            cert  | sslcert=@/pki/cert.crt sslkey=@/pki/cert.key                |                                   | yes
            cert  | sslcert=@/pki/cert.crt sslkey=@/locked.key sslpassword=open |                                   | yes
            cert  |                                     | PGSSLCERT=@/pki/cert.crt PGSSLKEY=@/pki/cert.key          | yes
            cert  |                                                             | HOME=@/home                       | yes
            gss   |                                                             | KRB5CCNAME=@/ticket               | no
            """;

    @TempDir private Path folder;

    @RegisterExtension private final Clusters clusters = new Clusters();

    private static Path postgres17() {
        return Programs.unpacked("postgresql-17", "usr/lib/postgresql/17/bin/psql")
                .resolveSibling("");
    }

    private ClusterBuilder members(int count) throws IOException {
        return clusters.in(folder)
                .members(count)
                .postgres(postgres17())
                .dcs(Dcs.etcd(clusters.etcd(folder).port()));
    }

    private static Path secret(Path file) throws IOException {
        return Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
    }

    private Certificates withTls(ClusterBuilder builder, String name) throws Exception {
        Certificates authority = Certificates.authority(folder.resolve("pki"));
        Path pem = secret(authority.sign("server", name).both());
        builder.parameters(
                "ssl: 'on'",
                "ssl_ca_file: " + authority.ca(),
                "ssl_cert_file: " + pem,
                "ssl_key_file: " + pem);
        return authority;
    }

    private Kerberos withKerberos(ClusterBuilder builder) throws Exception {
        Kerberos realm = clusters.closing(Kerberos.start(folder));
        realm.environment().forEach(builder::environment);
        builder.parameters("krb_server_keyfile: " + realm.keytab())
                .settings("postgresql: {pg_ident: [all agent@TEST all]}");
        return realm;
    }

    private static List<String> rules(String... rules) {
        return Stream.concat(
                        Stream.of("local all all trust"),
                        Stream.of(rules)
                                .flatMap(rule ->
                                        Stream.of("all", "replication")
                                                .map(database -> rule.replace("DB", database))))
                .toList();
    }

    private Map<String, String> pairs(String text) {
        return Stream.of(text.replace("@", folder.toString()).split(" "))
                .filter(pair -> !pair.isEmpty())
                .map(pair -> pair.split("=", 2))
                .collect(Collectors.toMap(pair -> pair[0], pair -> pair[1]));
    }

    @Test
    void what_works_with_psql_works_for_the_agent_or_the_doctor_says_so() throws Exception {
        ClusterBuilder builder =
                members(1)
                        .settings(
                                "postgresql: {pg_hba: %s}"
                                        .formatted(
                                                rules(
                                                        "hostssl DB cert all cert",
                                                        "host DB gss all gss map=all",
                                                        "host DB all all scram-sha-256")));
        Certificates authority = withTls(builder, "localhost");
        Kerberos realm = withKerberos(builder);
        Member member = builder.start().awaitPrimary();
        member.query(
                "CREATE USER scram SUPERUSER PASSWORD 'secret'; CREATE USER cert SUPERUSER; CREATE USER gss SUPERUSER");
        Certificates.Signed client = authority.sign("cert", "localhost");
        Path defaults = Files.createDirectories(folder.resolve("home/.postgresql"));
        Files.copy(authority.ca(), defaults.resolve("root.crt"));
        Files.copy(client.certificate(), defaults.resolve("postgresql.crt"));
        Files.copy(secret(client.key()), defaults.resolve("postgresql.key"));
        Files.copy(secret(authority.encryptedKey("cert", "open")), folder.resolve("locked.key"));
        PrivateFiles.write(folder.resolve("home/.pgpass"), "*:*:*:scram:secret\n");
        PrivateFiles.write(folder.resolve("services"), "[db]\npassword=secret\n");
        member.edit(
                "postgresql: {use_unix_socket: false, connect_address: 'localhost:%d'}"
                        .formatted(member.postgresPort()));

        SoftAssertions softly = new SoftAssertions();
        for (String setUp : SET_UPS.lines().toList()) {
            List<String> cells = Stream.of(setUp.split("\\|")).map(String::strip).toList();
            Map<String, String> environment = new HashMap<>(realm.environment());
            environment.putAll(pairs("HOME=@ KRB5CCNAME=@/none"));
            environment.putAll(pairs(cells.get(2)));
            Shell shell = new Shell(folder, environment);
            Map<String, String> role = new HashMap<>(pairs(cells.get(1)));
            role.put("username", cells.getFirst());
            member.edit("postgresql: {authentication: null}");
            member.edit(
                    ConfigDocument.of(
                            Map.of(
                                    "postgresql",
                                    Map.of(
                                            "authentication",
                                            Map.of("superuser", role, "replication", role)))));

            shell.run(
                    postgres17().resolve("psql"),
                    "-Xwc",
                    "SELECT",
                    "host=localhost port=%d dbname=postgres user=%s %s"
                            .formatted(
                                    member.postgresPort(),
                                    cells.getFirst(),
                                    cells.get(1).replace("@", folder.toString())));
            if (cells.getLast().equals("no")) {
                softly.assertThat(doctor(shell, member))
                        .as(setUp)
                        .singleElement()
                        .asString()
                        .startsWith("psql can log in");
                member.edit("postgresql: {use_unix_socket: true}");
            }
            softly.assertThat(doctor(shell, member)).as(setUp).isEmpty();
            member.edit("postgresql: {use_unix_socket: false}");
        }
        softly.assertAll();
    }

    /// Returns what it finds about logins. It tries the superuser's, and then the replication
    /// role's.
    private static List<String> doctor(Shell shell, Member member) throws Exception {
        return JsonTree.of(
                        shell.attempt(
                                        "",
                                        Programs.agent(),
                                        "doctor",
                                        "--json",
                                        member.configuration())
                                .out())
                .items()
                .stream()
                .filter(finding ->
                        Set.of("server", "pg_hba").contains(finding.at("check").text())
                                || finding.at("why").text().contains("does not start"))
                .map(finding -> finding.at("what").text())
                .toList();
    }

    private static String forEachRole(String settings) {
        return "postgresql: {authentication: {superuser: %1$s, replication: %1$s, rewind: %1$s}}"
                .formatted(settings);
    }

    @Test
    void logins_work_with_a_password_file() throws Exception {
        Path file =
                PrivateFiles.write(
                        folder.resolve("passwords"),
                        Stream.of(Account.values())
                                .map(account ->
                                        "*:*:*:" + account.user() + ":" + account.password())
                                .collect(Collectors.joining("\n")));
        Cluster cluster = members(2).environment("PGPASSFILE", file.toString()).start();
        for (Member member : cluster.members()) {
            member.edit(forEachRole("{password: null}"));
            member.rest().post("/reload", Map.of());
        }

        assertRewindsAndClones(cluster);
    }

    @Test
    void logins_work_with_the_root_certificates_of_the_system() throws Exception {
        ClusterBuilder builder =
                members(2).settings(forEachRole("{sslmode: verify-full, sslrootcert: system}"));

        assertRewindsAndClones(
                builder.environment("SSL_CERT_FILE", withTls(builder, "127.0.0.1").ca().toString())
                        .start());
    }

    @Test
    void logins_work_with_kerberos() throws Exception {
        ClusterBuilder builder =
                members(2)
                        .settings(forEachRole("{password: null}"))
                        .settings(
                                "postgresql: {pg_hba: %s}"
                                        .formatted(rules("host DB all all gss map=all")));
        withKerberos(builder);

        assertRewindsAndClones(builder.start());
    }

    private static void assertRewindsAndClones(Cluster cluster) throws Exception {
        Verdicts.awaitRehearsed(cluster);
        Member former = cluster.awaitPrimary();
        Freezer.freeze(
                ProcessHandle.of(
                                Long.parseLong(
                                        former.query(
                                                "SELECT pid FROM pg_stat_replication WHERE state = 'streaming'")))
                        .orElseThrow());
        former.query("INSERT INTO written VALUES (1)");
        former.killHost();
        cluster.awaitPrimaryAmong(cluster.membersExcept(former));
        former.start();

        Verdicts.awaitRehearsed(cluster);
        assertThat(former.query("SELECT count(*) FROM written")).isEqualTo("0");
        assertThat(former.log()).contains("1 committed transaction was lost");
        assertThat(cluster.ctl("reinit", Cluster.SCOPE, former.name(), "--force", "--wait"))
                .contains("completed");
        Verdicts.awaitRehearsed(cluster);
    }

    @Test
    void a_password_policy_that_refuses_hashes_sees_the_passwords_and_the_log_does_not()
            throws Exception {
        Cluster cluster =
                members(2)
                        .settings("bootstrap: {post_bootstrap: null}")
                        .parameters(
                                "shared_preload_libraries: credcheck",
                                "log_statement: all",
                                "log_transaction_sample_rate: 1",
                                "debug_print_parse: 'on'")
                        .start();

        Verdicts.awaitRehearsed(cluster);
        assertThat(Files.readString(cluster.awaitPrimary().folder().resolve("data.log")))
                .contains("statement:")
                .doesNotContain(
                        Account.SUPERUSER.password(),
                        Account.REPLICATION.password(),
                        Account.REWIND.password());
    }

    /// Java knows `IST`, and no release of PostgreSQL does.
    @Test
    void the_time_zone_of_the_jvm_neither_prevents_a_login_nor_hides_that_of_the_server()
            throws Exception {
        Cluster cluster =
                members(1)
                        .superuserOverTcp()
                        .environment("TZ", "IST")
                        .environment("PGPASSWORD", Account.SUPERUSER.password())
                        .parameters(
                                "timezone: Europe/Berlin", "datestyle: 'iso, dmy'", "work_mem: 9MB")
                        .start();
        Member member = cluster.awaitPrimary();
        member.query("ALTER ROLE postgres SET work_mem = '1GB'");

        String generated =
                new Shell(folder, member.environment())
                        .attempt(
                                "",
                                Programs.agent(),
                                "--generate-config",
                                "--dsn",
                                "host=127.0.0.1 user=postgres port=" + member.postgresPort())
                        .output();

        assertThat(
                        YamlText.parse(generated)
                                .section("bootstrap")
                                .section("dcs")
                                .section("postgresql")
                                .section("parameters")
                                .root())
                .containsEntry("TimeZone", "Europe/Berlin")
                .containsEntry("DateStyle", "iso, dmy")
                .containsEntry("work_mem", "9MB");
        assertThat(cluster.ctl("query", "-U", "postgres", "-d", "postgres", "-c", "SELECT 6 * 7"))
                .contains("42")
                .doesNotContain("TimeZone");
    }
}
