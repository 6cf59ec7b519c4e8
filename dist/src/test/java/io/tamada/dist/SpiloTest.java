package io.tamada.dist;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dist.BadInputProgram.End;
import io.tamada.testkit.Certificates;
import io.tamada.testkit.internal.EtcdServer;
import io.tamada.testkit.internal.Eventually;
import io.tamada.testkit.internal.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tamada replaces Patroni in an image like Spilo, with the configuration that the image generates,
/// its scripts, and its supervisor's command line.
@Tag("integration")
class SpiloTest {

    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final Path COMPAT = Programs.agent().resolve("../../compat").normalize();

    /// What the image's scripts do with what they are told, and a note of it. The backup is one
    /// that isn't worth it.
    private static final Map<String, String> SCRIPTS =
            Map.of(
                    "post_init.sh",
                    "psql -Xd \"$2\" -c \"CREATE ROLE $1\"",
                    "on_role_change.sh",
                    "",
                    "wale_restore.sh",
                    "exit 1",
                    "basebackup.sh",
                    """
                    for option; do
                        case $option in
                            --datadir=*) to=${option#*=} ;;
                            --connstring=*) from=${option#*=} ;;
                        esac
                    done
                    mkdir -p "$to.wal"
                    pg_receivewal --no-loop --directory="$to.wal" --dbname="$from" &
                    (while [ -e "$to.wal" ] && [ ! -e "$to/postmaster.pid" ]; do sleep 0.2; done; kill $!) &
                    pg_basebackup --checkpoint=fast --pgdata="$to" --dbname="$from"
                    """);

    @TempDir private Path folder;

    private final Map<String, String> common = new HashMap<>();

    /// One pod.
    ///
    /// @param api the port of its REST interface
    private record Member(Path home, int api) {}

    private Member member(String name) throws IOException {
        Path home = Files.createDirectories(folder.resolve(name));
        Files.createDirectories(home.resolve("pgdata/pgroot/data"));
        List<Integer> ports = FreePorts.next(2);
        Map<String, String> own = new HashMap<>(common);
        own.putAll(
                Map.of(
                        "name", name,
                        "home", home.toString(),
                        "port", ports.get(0).toString(),
                        "api", ports.get(1).toString()));
        String yaml = Files.readString(Path.of("src/test/resources/spilo/postgres.yml"));
        for (Map.Entry<String, String> value : own.entrySet()) {
            yaml = yaml.replace("@" + value.getKey() + "@", value.getValue());
        }
        Path file = Files.writeString(home.resolve("postgres.yml"), yaml);
        Files.createSymbolicLink(
                Files.createDirectories(home.resolve(".config/patroni")).resolve("patronictl.yaml"),
                file);
        return new Member(home, ports.get(1));
    }

    private void writeScripts() throws IOException {
        Path scripts = Files.createDirectory(folder.resolve("scripts"));
        for (Map.Entry<String, String> script : SCRIPTS.entrySet()) {
            Path file = scripts.resolve(script.getKey());
            Files.writeString(
                    file,
                    "#!/bin/bash\necho \"${0##*/} $*\" >>'%s'\n%s\n"
                            .formatted(folder.resolve("calls"), script.getValue()));
            assertThat(file.toFile().setExecutable(true)).isTrue();
        }
        common.put("scripts", scripts.toString());
    }

    /// The supervisor leaves its programs few variables.
    private String[] supervised(Member member, String... command) throws IOException {
        return Stream.concat(
                        Stream.of(
                                "env",
                                "-i",
                                "HOME=" + member.home,
                                "PATH=" + COMPAT + ":" + Programs.postgres() + ":/usr/bin:/bin"),
                        Stream.of(command))
                .toArray(String[]::new);
    }

    @Test
    void spilos_configuration_and_scripts_work_unchanged() throws Exception {
        writeScripts();
        Certificates.Signed server =
                Certificates.authority(folder.resolve("certs")).sign("spilo", "127.0.0.1");
        Files.setPosixFilePermissions(server.key(), PosixFilePermissions.fromString("rw-------"));
        common.put("certificate", server.certificate().toString());
        common.put("key", server.key().toString());
        common.put("programs", Programs.postgres().toString());
        try (EtcdServer store = EtcdServer.single(folder).start().serving();
                BadInputProgram programs = new BadInputProgram(folder)) {
            common.put("etcd", Integer.toString(store.port()));
            Member first = member("spilo-0");
            Member second = member("spilo-1");
            String file = first.home.resolve("postgres.yml").toString();
            End checked = programs.run(supervised(first, "patroni", "--validate-config", file));
            assertThat(checked.code()).as(checked.said()).isZero();

            programs.start(supervised(first, "patroni", file));
            awaitAnswer(programs, first, "/primary");
            programs.start(
                    supervised(second, "patroni", second.home.resolve("postgres.yml").toString()));
            awaitAnswer(programs, second, "/replica");

            End moved =
                    programs.run(
                            supervised(
                                    first,
                                    "patronictl",
                                    "switchover",
                                    "--candidate",
                                    "spilo-1",
                                    "--force"));
            assertThat(moved.code()).as(moved.said()).isZero();
            awaitAnswer(programs, second, "/primary");

            Eventually.await(
                    "the new primary's script is called",
                    () ->
                            Files.readAllLines(folder.resolve("calls"))
                                    .contains(
                                            "on_role_change.sh people true on_role_change primary"
                                                    + " demo"));
            assertThat(Files.readAllLines(folder.resolve("calls")))
                    .anyMatch(call -> call.startsWith("post_init.sh people "))
                    .anyMatch(call ->
                            call.startsWith("wale_restore.sh")
                                    && call.contains("--threshold_megabytes=102400"))
                    .anyMatch(call -> call.startsWith("basebackup.sh"));
        }
    }

    /// On Kubernetes the image also hands on the variables that every container has.
    @Test
    void spilos_kubernetes_section_is_accepted_unchanged() throws Exception {
        common.putAll(
                Map.of(
                        "scripts", "/bin/true ",
                        "certificate", "/run/certs/server.crt",
                        "key", "/run/certs/server.key",
                        "programs", Programs.postgres().toString(),
                        "etcd", "2379"));
        Path file = member("spilo-0").home.resolve("postgres.yml");
        Files.writeString(
                file,
                Files.readString(file)
                        .replaceFirst(
                                "(?m)^etcd:\n.*$",
                                """
                                kubernetes:
                                  bypass_api_service: true
                                  labels: {application: spilo}
                                  leader_label_value: master
                                  pod_ip: 10.0.0.7
                                  port: tcp://10.96.0.1:443
                                  port_443_tcp: tcp://10.96.0.1:443
                                  port_443_tcp_addr: 10.96.0.1
                                  ports: [{name: postgresql, port: 5432}]
                                  role_label: spilo-role
                                  scope_label: version
                                  service_host: 10.96.0.1
                                  service_port: '443'
                                  standby_leader_label_value: master
                                  use_endpoints: true
                                namespace: prod\
                                """));
        try (BadInputProgram programs = new BadInputProgram(folder)) {
            End checked =
                    programs.run(
                            COMPAT.resolve("patroni").toString(),
                            "--validate-config",
                            file.toString());
            assertThat(checked.code()).as(checked.said()).isZero();
        }
    }

    private void awaitAnswer(BadInputProgram programs, Member member, String path) {
        Eventually.await(
                path + " says yes",
                PATIENCE,
                () ->
                        programs.run("curl", "-fs", "http://127.0.0.1:" + member.api + path).code()
                                == 0);
    }
}
