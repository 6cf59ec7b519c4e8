package io.tamada.dist;

import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.time.SystemTime;
import io.tamada.harness.Shell;
import io.tamada.harness.YamlText;
import io.tamada.io.tls.PemFiles;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// `tamada --generate-members`. `GeneratedClusterTest` and `dev/test/package` run clusters from its
/// files.
@Tag("integration")
@Tag("full")
class GenerateMembersTest {
    @TempDir private Path folder;
    @TempDir private Path machine;
    private final Map<String, String> environment = new HashMap<>();
    private final List<String> launcher = new ArrayList<>();

    private String generate(int code, String arguments) throws Exception {
        return run(code, "--generate-members", arguments);
    }

    private String renew(int code, String arguments) throws Exception {
        return run(code, "--renew-certificates", arguments);
    }

    private String run(int code, String task, String arguments) throws Exception {
        Path temporary = Files.createDirectories(machine.resolve("tmp"));
        Path hosts =
                Files.writeString(
                        machine.resolve("hosts"),
                        "127.0.1.1 db1 both\n10.77.1.2 db2\n10.77.2.3 both\nfd00::6 six\n");
        environment.put(
                "TAMADA_JAVA_OPTS",
                "-Djdk.net.hosts.file=" + hosts + " -Djava.io.tmpdir=" + temporary);
        Shell.Result result =
                new Shell(folder, environment)
                        .attempt(
                                "",
                                launcher,
                                Programs.agent(),
                                task,
                                List.of(arguments.split(" ")));
        assertThat(result.code()).as(result.both()).isEqualTo(code);
        assertThat(temporary).isEmptyDirectory();
        return result.both();
    }

    private X509Certificate certificate(String name) throws Exception {
        return (X509Certificate) PemFiles.certificates(folder.resolve(name + ".crt")).getFirst();
    }

    private ConfigDocument file(String name) throws Exception {
        Path file = folder.resolve(name + ".yml");
        assertThat(Files.getPosixFilePermissions(file))
                .isEqualTo(PosixFilePermissions.fromString("rw-------"));
        return YamlText.parse(Files.readString(file));
    }

    @Test
    void the_members_share_passwords_that_no_other_cluster_has() throws Exception {
        String output = generate(0, "a --scope shop 10.1.0.1 no=10.2.0.2 fd00::3");
        generate(0, "b 10.1.0.1");

        assertThat(file("a/no").root()).containsEntry("name", "no").containsEntry("scope", "shop");
        assertThat(file("a/no").at("raft", "partner_addrs"))
                .isEqualTo(List.of("10.1.0.1:2222", "[fd00::3]:2222"));
        Object password = file("a/node1").at("raft", "password");
        assertThat(password)
                .isEqualTo(file("a/node3").at("raft", "password"))
                .isNotEqualTo(file("b/node1").at("raft", "password"))
                .isNotEqualTo(file("a/node1").at("restapi", "authentication", "password"));
        assertThat(output).doesNotContain(String.valueOf(password));
        assertThat(folder.resolve("a/node1.yml"))
                .content()
                .contains("10.2.0.0/24")
                .doesNotContain("#FIXME", "10.0.0.");
        assertThat(file("b/node1").at("bootstrap", "dcs", "synchronous_mode_strict")).isNull();
    }

    @Test
    void a_later_member_cannot_bootstrap_and_nothing_is_overwritten() throws Exception {
        generate(0, ". 10.1.0.1");
        ConfigDocument first = file("node1");

        assertThat(generate(0, ". --join node1.yml late=10.9.0.4"))
                .contains("pg_hba", "edit-config", "10.9.0.0/24");
        assertThat(generate(0, ". --join late.yml near=10.9.0.5 far=10.8.0.5"))
                .contains("10.8.0.0/24")
                .doesNotContain("10.9.0.0/24");
        assertThat(first.at("bootstrap.dcs.postgresql.pg_hba")).isNotNull();
        assertThat(first.at("postgresql.pg_hba")).isNull();
        assertThat(file("late").at("postgresql.pg_hba")).isNull();
        assertThat(file("late").at("bootstrap")).isNull();
        assertThat(file("late").at("raft", "partner_addrs")).isEqualTo(List.of("10.1.0.1:2222"));
        assertThat(file("late").at("postgresql", "authentication"))
                .isEqualTo(first.at("postgresql", "authentication"));

        assertThat(generate(1, ". new=10.1.0.2 node1=10.1.0.1")).contains("node1.yml exists");
        assertThat(file("node1")).isEqualTo(first);
        assertThat(folder.resolve("new.yml")).doesNotExist();
    }

    @Test
    void a_later_member_gets_the_access_rules_of_a_member_that_has_its_own() throws Exception {
        generate(0, ". --no-tls 10.1.0.1");
        Path first = folder.resolve("node1.yml");
        Files.writeString(
                first,
                Files.readString(first)
                        .replace(
                                "\npostgresql:\n",
                                "\npostgresql:\n  pg_hba: [local all all peer]\n"));

        assertThat(generate(0, ". --join node1.yml late=10.9.0.4")).contains("reload them");
        assertThat(String.valueOf(file("late").at("postgresql.pg_hba")))
                .contains("local all all peer", "10.9.0.0/24");
    }

    @Test
    void a_host_that_is_given_by_name_listens_on_all_addresses() throws Exception {
        generate(0, ". a=both b=six c=10.77.0.3");

        assertThat(file("a").at("raft", "bind_addr")).isEqualTo("0.0.0.0:2222");
        assertThat(file("b").at("raft", "bind_addr")).isEqualTo("[::]:2222");
        assertThat(file("c").at("raft", "bind_addr")).isNull();
        assertThat(folder.resolve("a.yml"))
                .content()
                .contains("10.77.2.0/24")
                .doesNotContain("127.0.1.");

        Path narrow = folder.resolve("c.yml");
        Files.writeString(narrow, Files.readString(narrow).replace("0.0.0.0:", "10.77.0.3:"));
        assertThat(generate(0, ". --join c.yml d=db2"))
                .contains("restapi.listen is set to listen on all addresses");
        assertThat(file("d").at("raft", "bind_addr")).isEqualTo("0.0.0.0:2222");
        assertThat(file("d").at("restapi", "listen")).isEqualTo("0.0.0.0:8008");
        assertThat(file("d").at("postgresql", "listen")).isEqualTo("0.0.0.0:5432");
    }

    @Test
    void the_rules_admit_a_host_that_knows_itself_only_by_a_loopback_address() throws Exception {
        launcher.addAll(Programs.privateNetwork());
        assertThat(generate(0, "unrouted db1 db2")).contains("'db1' has only a loopback address");

        String ip = Programs.find("ip").orElseThrow().toString();
        launcher.addAll(
                List.of(
                        "sh",
                        "-c",
                        "$0 address add 10.77.0.1/32 dev lo && $0 route add 10.77.1.0/24 dev lo src 10.77.0.1 && exec \"$@\"",
                        ip));
        assertThat(generate(0, "routed db1 db2")).doesNotContain("loopback");
        assertThat(folder.resolve("routed/node2.yml"))
                .content()
                .contains("replicator 10.77.0.0/24", "replicator 10.77.1.0/24")
                .doesNotContain("127.0.1.");
    }

    @ParameterizedTest
    @CsvSource({
        "two-members.yml, 10.1.0.1 10.2.0.2",
        "three-members.yml, 10.1.0.1 10.2.0.2 10.1.0.3"
    })
    void the_files_keep_the_comments_of_the_sample(String sample, String hosts) throws Exception {
        generate(0, ". " + hosts);
        generate(0, ". --join node1.yml late=10.1.0.4");

        List<String> comments =
                Pattern.compile("(?m)(?<=^| )# .*")
                        .matcher(
                                Files.readString(
                                        Programs.agent().resolveSibling("../examples/" + sample)))
                        .results()
                        .map(MatchResult::group)
                        .toList();
        assertThat(folder.resolve("node2.yml")).content().contains(comments);
        assertThat(folder.resolve("late.yml"))
                .content()
                .contains("# Written by tamada --generate-members")
                .doesNotContain("bootstrapped");
    }

    @Test
    void a_later_member_does_not_share_the_slot_of_another() throws Exception {
        generate(0, ". --no-tls pg-1=10.1.0.1 pg-2=10.1.0.2");

        assertThat(generate(1, "elsewhere --join pg-1.yml PG.1=10.1.0.3")).contains("slot pg_1");
        assertThat(generate(1, ". --join pg-1.yml pg_2=10.1.0.3")).contains("slot pg_2");
        assertThat(folder.toFile().list()).containsExactlyInAnyOrder("pg-1.yml", "pg-2.yml");
    }

    @Test
    void one_authority_signs_every_host() throws Exception {
        generate(0, ". a=10.1.0.1 b=db2 c=fd00::3");
        X509Certificate authority = certificate("ca");
        assertThat(generate(0, ". --join a.yml d=10.9.0.4")).contains("hostssl replication");

        assertThat(certificate("ca")).isEqualTo(authority);
        assertThat(file("d").at("bootstrap")).isNull();
        assertThat(folder.toFile().list()).hasSize(4 * 3 + 2);
        assertThat(folder.toFile().listFiles())
                .allSatisfy(file ->
                        assertThat(Files.getPosixFilePermissions(file.toPath()))
                                .isEqualTo(PosixFilePermissions.fromString("rw-------")));
        for (String host : List.of("a=10.1.0.1", "b=db2", "c=fd00:0:0:0:0:0:0:3", "d=10.9.0.4")) {
            X509Certificate own = certificate(host.substring(0, 1));
            own.verify(authority.getPublicKey());
            assertThat(own.getNotBefore().toInstant())
                    .isBefore(new SystemTime().wall().minus(Duration.ofHours(1)));
            assertThat(own.getExtendedKeyUsage())
                    .containsExactly("1.3.6.1.5.5.7.3.1", "1.3.6.1.5.5.7.3.2");
            assertThat(own.getSubjectAlternativeNames())
                    .<Object>extracting(name -> name.get(1))
                    .contains(host.substring(2), "localhost", "127.0.0.1");
        }
    }

    @Test
    void renewed_certificates_have_the_same_names_and_authority_and_new_keys() throws Exception {
        generate(0, "a one=db2 two=fd00::3");
        assertThat(renew(0, "a")).doesNotContain("warning");

        for (String name : List.of("one", "two")) {
            X509Certificate old = certificate("a/" + name);
            X509Certificate renewed = certificate("a/renewed/" + name);
            renewed.verify(certificate("a/ca").getPublicKey());
            assertThat(renewed.getSubjectX500Principal()).isEqualTo(old.getSubjectX500Principal());
            assertThat(renewed.getSubjectAlternativeNames())
                    .containsExactlyElementsOf(old.getSubjectAlternativeNames());
            assertThat(renewed.getPublicKey()).isNotEqualTo(old.getPublicKey());
        }
        assertThat(folder.resolve("a/renewed/ca.crt")).doesNotExist();
        assertThat(renew(1, "a")).contains("one.crt exists");

        generate(0, "b 10.1.0.1");
        Files.copy(folder.resolve("a/one.crt"), folder.resolve("b/one.crt"));
        assertThat(renew(1, "b")).contains("one.crt was not signed by");
        assertThat(folder.resolve("b/renewed")).doesNotExist();
        assertThat(renew(2, "a b")).contains("requires one directory");
    }

    @Test
    void the_security_page_makes_certificates() throws Exception {
        String command = new Page("security.md").commands("Generate certificates").getFirst();
        generate(0, command.replace("tamada --generate-members ", ""));

        certificate("certificates/node3").verify(certificate("certificates/ca").getPublicKey());
    }

    @Test
    void a_later_member_never_gets_another_authority() throws Exception {
        generate(0, "secure 10.1.0.1");
        generate(0, "other 10.1.0.1");
        generate(0, "plain --no-tls 10.1.0.1");
        Path member = folder.resolve("secure/node1.yml");
        Files.writeString(
                member,
                Files.readString(member)
                        .replace("/etc/tamada/ca.crt", folder.resolve("secure/ca.crt").toString()));
        String join = " --join secure/node1.yml late=10.1.0.2";

        assertThat(generate(1, "new" + join))
                .contains("put the cluster's ca.crt and ca.key into new");
        assertThat(generate(1, "other" + join)).contains("is not the CA that the member trusts");
        assertThat(generate(1, "secure --tls --join plain/node1.yml late=10.1.0.2"))
                .contains("has no TLS");
        Files.copy(
                folder.resolve("other/ca.key"), folder.resolve("secure/ca.key"), REPLACE_EXISTING);
        assertThat(generate(1, "secure" + join)).contains("openssl ca failed");
        assertThat(List.of("new", "other/late.yml", "secure/late.yml", "secure/late.key"))
                .allSatisfy(name -> assertThat(folder.resolve(name)).doesNotExist());

        assertThat(generate(0, "new --no-tls --join secure/node1.yml late=10.1.0.2"))
                .contains("no certificate was written", "/etc/tamada/node.crt");
        assertThat(folder.resolve("new").toFile().list()).containsExactly("late.yml");
    }

    @Test
    void an_existing_authority_is_not_overwritten() throws Exception {
        Path key = Files.writeString(folder.resolve("ca.key"), "in use");

        assertThat(generate(1, ". 10.1.0.1")).contains("ca.key exists");
        assertThat(folder.toFile().list()).containsExactly("ca.key");
        assertThat(key).hasContent("in use");
    }

    /// The stand-in for `openssl` ends the generator, which is its parent, as Ctrl-C would.
    @Test
    void an_interrupted_run_leaves_no_key() throws Exception {
        Path openssl =
                Files.writeString(
                        machine.resolve("openssl"),
                        "#!/bin/sh\nkill $PPID\nexec tail --pid=$PPID -f /dev/null\n");
        Files.setPosixFilePermissions(openssl, PosixFilePermissions.fromString("rwx------"));
        environment.put("PATH", machine + File.pathSeparator + System.getenv("PATH"));

        generate(143, "a 10.1.0.1");

        assertThat(folder).isEmptyDirectory();
    }

    @Test
    void without_open_ssl_nothing_is_written() throws Exception {
        Path programs = Files.createDirectory(machine.resolve("bin"));
        for (File program : Objects.requireNonNull(new File("/usr/bin").listFiles())) {
            if (!program.getName().equals("openssl")) {
                Files.createSymbolicLink(programs.resolve(program.getName()), program.toPath());
            }
        }
        environment.put("PATH", programs.toString());
        environment.put("JAVA_HOME", System.getProperty("java.home"));

        assertThat(generate(1, "a 10.1.0.1")).contains("openssl could not be started");
        assertThat(folder).isEmptyDirectory();
    }

    @ParameterizedTest
    @CsvSource({
        "1, a pg-1=10.1.0.1 pg_1=10.1.0.2, replication slot pg_1",
        "1, a ca=10.1.0.1, files of the CA",
        "2, 10.1.0.1 10.1.0.2, a directory",
        "1, a 10.1.0.1:5432, without a port",
        "1, a 10.1.0.1 10.1.0.1, twice",
        "1, a ../x=10.1.0.1, not a host",
        "1, a 0.0.0.0, IP address",
        "1, a --join missing.yml n=10.1.0.4, cannot read"
    })
    void bad_input_writes_nothing(int code, String arguments, String error) throws Exception {
        assertThat(generate(code, arguments)).contains(error);
        assertThat(folder).isEmptyDirectory();
    }
}
