package io.tamada.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.dcs.ReadResult;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.Revision;
import io.tamada.ha.model.SystemId;
import io.tamada.ha.model.Versioned;
import io.tamada.testkit.Certificates;
import io.tamada.testkit.internal.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/// Introduces one fault at a time into a correct setup. The doctor must report each.
class DoctorTest {

    @TempDir private Path directory;

    private final Map<String, Seed> seeds = new LinkedHashMap<>();

    private interface Seed {
        void sow(DoctorFixture practice) throws Exception;
    }

    /// @param named what the finding has to say
    private void fault(String named, Seed seed) {
        if (seeds.put(named, seed) != null) {
            throw new IllegalArgumentException("seeded twice: " + named);
        }
    }

    private static Seed edit(String from, String to) {
        return practice -> practice.edit(from, to);
    }

    private static Seed data(Seed more) {
        return practice -> {
            practice.fillData();
            more.sow(practice);
        };
    }

    @Test
    void nothing_is_wrong_with_a_first_member() throws IOException {
        DoctorFixture practice = new DoctorFixture(directory.resolve("first"));
        assertThat(practice.examine()).isEmpty();
        assertThat(practice.code).isZero();
    }

    @Test
    void nothing_is_wrong_with_a_member_that_has_data_and_peers_and_certificates()
            throws Exception {
        DoctorFixture practice = new DoctorFixture(directory.resolve("second"));
        practice.fillData();
        certificate(practice, "127.0.0.2", Duration.ZERO);
        practice.shows(practice.cluster());
        assertThat(practice.examine()).isEmpty();
        assertThat(practice.code).isZero();
    }

    @Test
    void a_member_that_will_be_cloned_is_not_judged_by_its_bootstrap_section() throws IOException {
        DoctorFixture practice = new DoctorFixture(directory.resolve("clone"));
        practice.edit("  initdb:", "  post_bootstrap: /none/such\n  initdb:");
        practice.yaml = practice.yaml.replaceFirst("(?s)  pg_hba:.*?(?=  authentication:)", "");
        practice.shows(practice.cluster());

        assertThat(practice.examine()).isEmpty();
    }

    @Test
    void a_command_is_split_as_the_agent_splits_it() throws IOException {
        DoctorFixture practice = new DoctorFixture(directory.resolve("quoted"));
        practice.script("on start.sh", "true\n");
        practice.edit(
                "  pgpass:",
                "  callbacks: {on_start: '\"%1$s/on start.sh\" now', on_stop: '%1$s/on\\ start.sh'}\n  pgpass:"
                        .formatted(practice.programs));

        assertThat(practice.examine()).isEmpty();
    }

    @Test
    void the_oldest_supported_version_is_no_problem() throws IOException {
        DoctorFixture practice = new DoctorFixture(directory.resolve("oldest"));
        practice.fillData();
        for (String name : List.of("postgres", "pg_ctl", "initdb", "pg_basebackup", "pg_rewind")) {
            practice.program(name, "9.6.24");
        }
        Files.delete(practice.programs.resolve("pg_controldata"));
        Files.writeString(practice.data.resolve("PG_VERSION"), "9.6\n");
        Files.move(practice.data.resolve("pg_wal"), practice.data.resolve("pg_xlog"));

        assertThat(practice.examine())
                .singleElement()
                .asString()
                .contains("pg_controldata were not found");
    }

    @Test
    void the_exit_code_distinguishes_warnings_from_problems() throws IOException {
        DoctorFixture warned = new DoctorFixture(directory.resolve("warned"));
        warned.yaml += "lease_guard: off\nwatchdog: {mode: off}\n";
        warned.examine();
        assertThat(warned.code).isEqualTo(3);
        DoctorFixture refused = new DoctorFixture(directory.resolve("refused"));
        refused.edit("scope: demo", "scope: demo\nsocpe: x");
        refused.edit("name: node1", "");
        refused.examine();
        assertThat(refused.code).isEqualTo(1);
    }

    /// Starts some hundred programs, of which each may have to wait on a busy machine.
    @Test
    @Timeout(value = 10, unit = TimeUnit.MINUTES)
    void every_seeded_fault_is_named() throws Exception {
        configuration();
        machine();
        programs();
        dataDirectory();
        access();
        store();
        certificates();

        assertThat(seeds).hasSizeGreaterThanOrEqualTo(60);
        assertEachFaultIsNamed();
    }

    @Test
    @DisabledIfSystemProperty(
            named = "user.name",
            matches = "root",
            disabledReason = "root ignores file permissions, and may not use a data directory")
    void an_unusable_socket_directory_is_named_to_an_unprivileged_user() throws Exception {
        fault(
                "where PostgreSQL creates its socket",
                p ->
                        p.script(
                                "postgres",
                                "case $1 in --version) echo 'postgres (PostgreSQL) 15.6' ;; *) printf"
                                        + " 'unix_socket_directories\\tpostmaster\\tx\\tSTRING\\t/proc\\t\\t\\n' ;; esac\n"));
        assertEachFaultIsNamed();
    }

    private void assertEachFaultIsNamed() throws Exception {
        List<String> missed = new ArrayList<>();
        int number = 0;
        for (Map.Entry<String, Seed> seed : seeds.entrySet()) {
            DoctorFixture practice = new DoctorFixture(directory.resolve("practice" + number++));
            seed.getValue().sow(practice);
            List<String> said = practice.examine();
            if (said.stream().noneMatch(each -> each.contains(seed.getKey()))) {
                missed.add(seed.getKey() + " among " + said);
            }
            assertThat(String.join("", said)).doesNotContain("open-sesame", "Exception");
            assertThat(practice.code).as(seed.getKey()).isNotZero();
        }
        assertThat(missed).isEmpty();
    }

    private void configuration() {
        fault("did you mean 'name'", edit("name: node1", "nmae: node1"));
        fault(
                "no DCS is configured",
                practice -> practice.yaml = practice.yaml.replaceAll("shelf: .*\n", ""));
        fault("doesn't fit into ttl", edit("loop_wait: 10", "loop_wait: 20"));
        fault("2 is below", edit("ttl: 30", "ttl: 2"));
        fault(
                "is set together with tags.nofailover",
                p -> p.yaml += "tags: {nofailover: true, failover_priority: 2}\n");
        fault(
                "other hosts cannot connect to",
                p ->
                        p.yaml =
                                p.yaml.replaceFirst(
                                        "connect_address: 127.0.0.2",
                                        "connect_address: 127.0.0.1"));
        fault("replace the placeholder", edit("username: repl", "username: '#FIXME'"));
        fault("'perhaps' is invalid", edit("  pgpass:", "  use_unix_socket: perhaps\n  pgpass:"));
        fault(
                "max_wal_senders is 3, but the standbys and a base backup need 4",
                practice -> {
                    practice.edit("{max_connections: 100}", "{max_wal_senders: 3}");
                    practice.shows(withStandbys(practice, 2));
                });
        fault(
                "max_replication_slots is 4",
                practice -> {
                    practice.edit("{max_connections: 100}", "{max_replication_slots: 4}");
                    practice.shows(withStandbys(practice, 5));
                });
        fault("is empty", edit("password: open-sesame-repl", "password: ''"));
        fault(
                "a change is not finished",
                edit(
                        "restapi:\n",
                        "restapi:\n  authentication: {username: a, password: open-sesame-1, alternate_password: open-sesame-2}\n"));
        fault("bootstrap.own.command is not set", edit("  initdb:", "  method: own\n  initdb:"));
        fault(
                "TAMADA_SCOPE is set",
                p -> p.environment.putAll(Map.of("TAMADA_SCOPE", "a", "PATRONI_SCOPE", "b")));
        fault(
                "did you mean PATRONI_RESTAPI_LISTEN",
                p -> p.environment.put("PATRONI_RESTAPI_LISTN", "x"));
    }

    private static ClusterView.Builder withStandbys(DoctorFixture practice, int count) {
        ClusterView.Builder view = practice.cluster();
        for (int i = 1; i < count; i++) {
            view = view.member(MemberStatus.builder(MemberName.of("more" + i)).build());
        }
        return view;
    }

    private void machine() {
        fault("pgpass is not writable", p -> Files.createDirectory(p.home.resolve("pgpass")));
        fault(
                "is not an address of this host",
                p -> p.yaml = p.yaml.replaceFirst("listen: 127.0.0.2", "listen: 192.0.2.77"));
        fault("decrease safety_margin", p -> p.yaml += "watchdog: {safety_margin: 28}\n");
        fault(
                "does not exist, why=with watchdog.mode: required",
                p -> p.yaml += "watchdog: {mode: required, device: /dev/none-such}\n");
        fault(
                "does not exist, why=the member runs without a watchdog",
                p -> p.yaml += "watchdog: {device: /dev/none-such}\n");
        fault(
                "why=the agent does not start",
                practice -> {
                    practice.guarded = false;
                    practice.yaml += "watchdog: {mode: off}\n";
                });
        fault(
                "with lease_guard: required",
                practice -> {
                    practice.guarded = false;
                    practice.yaml += "lease_guard: required\nwatchdog: {device: /dev/null}\n";
                });
        fault("log.dir", p -> p.yaml += "log: {dir: " + p.home + "/logs}\n");
        fault(
                "contains passwords and is world-readable",
                practice -> {
                    Files.writeString(practice.file, practice.yaml);
                    Files.setPosixFilePermissions(
                            practice.file, PosixFilePermissions.fromString("rw-r--r--"));
                });
    }

    private void programs() {
        fault("PostgreSQL executables initdb", p -> Files.delete(p.programs.resolve("initdb")));
        fault("pg_rewind was not found", p -> Files.delete(p.programs.resolve("pg_rewind")));
        fault(
                "bootstrap.post_bootstrap: '/none/such' was not found",
                edit("  initdb:", "  post_bootstrap: /none/such\n  initdb:"));
        fault(
                "bootstrap.own.command: '/none/such' was not found",
                edit("  initdb:", "  method: own\n  own: {command: /none/such}\n  initdb:"));
        fault("pg_rewind is version 14", p -> p.program("pg_rewind", "14.9"));
        fault("pg_basebackup is version 16", p -> p.program("pg_basebackup", "16.1"));
        fault("postgres is PostgreSQL 99", p -> p.program("postgres", "99.1"));
        fault("did not report a PostgreSQL version", p -> p.script("postgres", "exit 1\n"));
        fault(
                "callbacks.on_start: '/none/such' was not found",
                edit("  pgpass:", "  callbacks: {on_start: /none/such now}\n  pgpass:"));
        fault(
                "pre_promote: '/none/such' was not found",
                edit("  pgpass:", "  pre_promote: /none/such\n  pgpass:"));
        fault(
                "cloud.command: '/none/such' was not found",
                edit(
                        "  pgpass:",
                        "  create_replica_methods: [cloud]\n  cloud: {command: /none/such}\n  pgpass:"));
    }

    private void dataDirectory() {
        fault("is a file", p -> Files.createFile(p.data));
        fault("is not a directory", p -> Files.createSymbolicLink(p.data, p.home.resolve("gone")));
        fault(
                "such as holiday.jpg",
                p -> Files.createFile(Files.createDirectory(p.data).resolve("holiday.jpg")));
        fault("no global/pg_control", data(p -> Files.delete(p.data.resolve("global/pg_control"))));
        fault(
                "pg_control is damaged",
                data(p -> Files.writeString(p.data.resolve("global/pg_control"), "x".repeat(512))));
        fault("pg_wal is missing", data(p -> Files.delete(p.data.resolve("pg_wal"))));
        fault(
                "belongs to a different cluster",
                data(p -> p.shows(p.cluster().initialized(new SystemId("7399999999999999999")))));
        fault(
                "this member has no bootstrap section",
                p -> p.yaml = p.yaml.replaceAll("(?s)bootstrap:.*?\npostgresql:", "postgresql:"));
        fault(
                "custom_conf: '/none/such' is not readable",
                edit("  pgpass:", "  custom_conf: /none/such\n  pgpass:"));
        fault(
                "was initialized by PostgreSQL 14",
                data(p -> Files.writeString(p.data.resolve("PG_VERSION"), "14\n")));
    }

    private void access() {
        String streaming = "  - host replication repl 127.0.0.0/8 scram-sha-256\n";
        fault("postgresql.pg_hba: it would lock out replication", edit(streaming, ""));
        fault(
                "replication (user repl from 127.0.0.3): no entry matches",
                practice -> {
                    practice.edit("repl 127.0.0.0/8", "repl 127.0.0.2/32");
                    practice.shows(practice.cluster());
                });
        fault(
                "bootstrap.pg_hba: it would lock out replication",
                p -> p.yaml = p.yaml.replaceFirst("(?s)  pg_hba:.*?(?=  authentication:)", ""));
        fault("lock out the agent", edit("host all all 127.0.0.0/8", "host all all 10.0.0.0/8"));
        fault(
                "the agent (user postgres on the Unix-domain socket)",
                edit("  pgpass:", "  use_unix_socket: true\n  pgpass:"));
        fault("but none is configured", edit(", password: open-sesame-repl", ""));
        fault(
                "is not a valid entry",
                edit(streaming, streaming + "  - host all all ldap ldapbindpasswd=open-sesame\n"));
        fault("'host all all all trust'", entriesForPrimary("host all all all trust"));
        fault(
                "'host all all 0.0.0.0/0 trust'",
                edit("  pg_hba:\n", "  pg_hba:\n  - host all all 0.0.0.0/0 trust\n"));
        fault(
                "replication (user repl from 127.0.0.3): 'host replication all all reject' rejects",
                entriesForPrimary("host replication all all reject"));
        fault(
                "pg_rewind (user postgres from 127.0.0.3)",
                entriesForPrimary("host replication all all scram-sha-256"));
    }

    private static Seed entriesForPrimary(String entry) {
        return practice -> {
            practice.edit("  pg_hba:\n", "  pg_hba_primary: |\n    " + entry + "\n  pg_hba:\n");
            practice.shows(practice.cluster());
        };
    }

    private void store() {
        fault(
                "no response within retry_timeout",
                p -> p.shown = new ReadResult.Unknown("connection refused"));
        fault(
                "config: not JSON",
                p -> p.shows(ClusterView.builder().problems(List.of("config: not JSON"))));
        fault(
                "dynamic configuration: ttl",
                p -> p.shows(p.cluster().config(dynamic(Map.of("ttl", 1L)))));
        String nobody = "http://127.0.0.2:" + FreePorts.next() + "/patroni";
        MemberStatus absent = MemberStatus.builder(MemberName.of("node2")).apiUrl(nobody).build();
        fault("the REST API of node2", p -> p.shows(p.cluster().member(absent)));
        fault("nothing to open", p -> p.edit("host: " + p.home + "}", "host: nowhere}"));
        fault(
                "dynamic configuration: of_a_later_release: unknown key",
                p -> p.shows(p.cluster().config(dynamic(Map.of("of_a_later_release", 1L)))));
        fault(
                "cannot connect to the leader node2 as user repl",
                p ->
                        p.shows(
                                p.cluster()
                                        .member(
                                                MemberStatus.builder(MemberName.of("node2"))
                                                        .connUrl(
                                                                "postgres://127.0.0.3:"
                                                                        + FreePorts.next()
                                                                        + "/postgres")
                                                        .build())
                                        .leader(MemberName.of("node2"))));
    }

    private static Versioned<ConfigDocument> dynamic(Map<String, Object> root) {
        return new Versioned<>(ConfigDocument.of(root), Revision.of(1));
    }

    private void certificates() {
        fault("expired at", p -> certificate(p, "127.0.0.2", Duration.ofDays(11)));
        fault("is not valid until", p -> certificate(p, "127.0.0.2", Duration.ofDays(-1)));
        fault("expires at", p -> certificate(p, "127.0.0.2", Duration.ofDays(9)));
        fault(
                "does not include the name 127.0.0.2",
                p -> certificate(p, "10.9.9.9", Duration.ZERO));
        fault(
                "does not match the certificate in",
                practice -> {
                    certificate(practice, "127.0.0.2", Duration.ZERO);
                    practice.edit("node1.key", "other.key");
                });
        fault(
                "node1.key is world-readable",
                practice -> {
                    certificate(practice, "127.0.0.2", Duration.ZERO);
                    Files.setPosixFilePermissions(
                            practice.home.resolve("tls/node1.key"),
                            PosixFilePermissions.fromString("rw-r--r--"));
                });
        fault(
                "contains no PEM private key",
                practice -> {
                    certificate(practice, "127.0.0.2", Duration.ZERO);
                    practice.edit("node1.key", "ca.crt");
                });
        fault(
                "node1.crt': no such file",
                practice -> {
                    certificate(practice, "127.0.0.2", Duration.ZERO);
                    Files.delete(practice.home.resolve("tls/node1.crt"));
                });
        fault(
                "contains no PEM certificate",
                practice -> {
                    certificate(practice, "127.0.0.2", Duration.ZERO);
                    practice.edit("node1.crt", "node1.key");
                });
        fault(
                "no password is configured",
                practice -> {
                    certificate(practice, "127.0.0.2", Duration.ZERO);
                    practice.edit("node1.key", "node1.encrypted.key");
                });
    }

    /// Gives the REST API a certificate, at a moment counted from when that becomes valid.
    private static void certificate(DoctorFixture practice, String address, Duration later)
            throws IOException, InterruptedException, CertificateException {
        Certificates authority = Certificates.authority(practice.home.resolve("tls"));
        Certificates.Signed signed = authority.sign("node1", address);
        authority.sign("other", address);
        authority.encryptedKey("node1", "open-sesame-key");
        for (Path key :
                List.of(
                        signed.key(),
                        practice.home.resolve("tls/other.key"),
                        practice.home.resolve("tls/node1.encrypted.key"))) {
            Files.setPosixFilePermissions(key, PosixFilePermissions.fromString("rw-------"));
        }
        try (var in = Files.newInputStream(signed.certificate())) {
            X509Certificate made =
                    (X509Certificate)
                            CertificateFactory.getInstance("X.509").generateCertificate(in);
            practice.time.setWall(made.getNotBefore().toInstant().plus(later).plusSeconds(60));
        }
        practice.edit(
                "restapi:\n",
                "restapi:\n  certfile: "
                        + signed.certificate()
                        + "\n  keyfile: "
                        + signed.key()
                        + "\n  cafile: "
                        + authority.ca()
                        + "\n");
    }
}
