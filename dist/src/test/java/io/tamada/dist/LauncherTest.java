package io.tamada.dist;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.tamada.dist.BadInputProgram.End;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Checks the command line with which the launcher script starts Java, and its errors if it cannot.
/// A stub that prints its arguments replaces the JVM.
class LauncherTest {

    private static final Path SOURCES = Path.of("src/main/dist");
    private static final FileTime THEN = FileTime.from(Instant.parse("2026-01-01T00:00:00Z"));
    private static final FileTime LATER = FileTime.from(Instant.parse("2026-01-02T00:00:00Z"));

    @TempDir private Path folder;

    @BeforeEach
    void install() throws IOException {
        for (String file :
                List.of(
                        "bin/tamada",
                        "bin/tamadactl",
                        "libexec/launch.sh",
                        "libexec/class-path.sh",
                        "libexec/find-java.sh",
                        "libexec/start-cache.sh")) {
            Path copy = folder.resolve(file);
            Files.createDirectories(copy.getParent());
            Files.copy(SOURCES.resolve(file), copy);
        }
        Path java = Files.createDirectories(folder.resolve("runtime/bin")).resolve("java");
        Files.writeString(
                java,
                "#!/bin/sh\necho \"$@\" >>'%s'\nprintf '%%s\\n' \"$@\"\n"
                        .formatted(folder.resolve("calls")));
        assertThat(java.toFile().setExecutable(true)).isTrue();
        Files.writeString(folder.resolve("runtime/release"), "JAVA_VERSION=\"99.0.1\"\n");
        library("tamada-ha-core-2.0.jar", THEN);
    }

    private Path library(String name, FileTime time) throws IOException {
        Path file = Files.createDirectories(folder.resolve("lib")).resolve(name);
        Files.writeString(file, "");
        return Files.setLastModifiedTime(file, time);
    }

    /// What Java is started with, a line for each argument.
    private String arguments(String... environment) throws IOException, InterruptedException {
        try (BadInputProgram program = new BadInputProgram(folder)) {
            End end =
                    program.run(
                            Stream.of(
                                            Stream.of(
                                                    "env",
                                                    "-C",
                                                    folder.toString(),
                                                    "JAVA_HOME=" + folder.resolve("runtime")),
                                            Stream.of(environment),
                                            Stream.of(
                                                    "sh",
                                                    folder.resolve("bin/tamada").toString(),
                                                    "node.yml"))
                                    .flatMap(part -> part)
                                    .toArray(String[]::new));
            assertThat(end.code()).as(end.said()).isZero();
            return end.said();
        }
    }

    @Test
    void without_java_it_says_what_to_install() throws Exception {
        Files.delete(folder.resolve("runtime/release"));
        try (BadInputProgram program = new BadInputProgram(folder)) {
            assumeTrue(
                    apart(program, "true").code() == 0,
                    "this machine gives users no file systems of their own");
            End end =
                    apart(
                            program,
                            "[ ! -d /usr/lib/jvm ] || mount -t tmpfs none /usr/lib/jvm;"
                                    + " JAVA_HOME=/nowhere PATH=/bin exec sh '%s' node.yml"
                                            .formatted(folder.resolve("bin/tamada")));
            assertThat(end.said())
                    .startsWith(
                            "tamada: no Java 25 or later found in JAVA_HOME, /usr/lib/jvm or PATH")
                    .hasLineCount(1);
            assertThat(end.code()).isEqualTo(1);
        }
    }

    private static End apart(BadInputProgram program, String script)
            throws IOException, InterruptedException {
        return program.run("unshare", "--user", "--map-root-user", "--mount", "sh", "-c", script);
    }

    /// Else names, passwords and paths that aren't ASCII would be other ones for the JVM.
    @Test
    void utf8_is_used_if_no_locale_is_set() throws Exception {
        Files.writeString(folder.resolve("runtime/bin/java"), "#!/bin/sh\nlocale charmap\n");
        assertThat(arguments("LC_ALL=", "LC_CTYPE=", "LANG=")).isEqualTo("UTF-8\n");
        assertThat(arguments("LC_ALL=", "LC_CTYPE=", "LANG=C")).isEqualTo("UTF-8\n");
        assertThat(arguments("LC_ALL=C")).isEqualTo("UTF-8\n");
    }

    @Test
    void utf8_is_used_if_the_locale_is_not_installed() throws Exception {
        assertThat(arguments("LC_ALL=", "LANG=xx_XX.UTF-8")).contains("-Dtamada.lc_all=\n");
        assertThat(arguments("LC_ALL=C.UTF-8")).doesNotContain("lc_all");

        Files.writeString(folder.resolve("runtime/bin/java"), "#!/bin/sh\nlocale charmap\n");
        assertThat(arguments("LC_ALL=", "LC_CTYPE=", "LANG=xx_XX.UTF-8")).isEqualTo("UTF-8\n");
        assertThat(arguments("LC_ALL=", "LANG=C.UTF-8", "LC_TIME=xx_XX")).isEqualTo("UTF-8\n");
    }

    @Test
    void the_cache_of_this_release_is_used() throws Exception {
        Path cache = library("tamada-2.0.aot", LATER);
        assertThat(arguments()).contains("-XX:AOTCache=" + cache);
    }

    @Test
    void an_agent_writes_its_startup_cache_to_the_configured_directory() throws Exception {
        Path own = Files.createDirectory(folder.resolve("a folder of its own"));
        Files.writeString(own.resolve("tamada-1.0-java-99.0.1.aot"), "");
        Path cache = own.resolve("tamada-2.0-java-99.0.1.aot");

        assertThat(arguments("TAMADA_START_CACHE=" + own))
                .contains("-XX:AOTCacheOutput=" + cache + "\n");
        assertThat(own).isEmptyDirectory();
        Files.writeString(cache, "");
        assertThat(arguments("TAMADA_START_CACHE=" + own)).contains("-XX:AOTCache=" + cache);

        assertThat(arguments("TAMADA_START_CACHE=/nowhere"))
                .startsWith("tamada: TAMADA_START_CACHE: /nowhere is not a writable directory")
                .doesNotContain("AOTCache");
    }

    @Test
    void the_cache_of_another_release_is_not_used() throws Exception {
        library("tamada-1.0.aot", LATER);
        assertThat(arguments()).doesNotContain("AOTCache").endsWith("AgentMain\nnode.yml\n");
    }

    @Test
    void a_cache_that_is_older_than_a_library_is_not_used() throws Exception {
        library("tamada-2.0.aot", THEN);
        library("a-store-of-somebody.jar", LATER);
        assertThat(arguments()).doesNotContain("AOTCache").endsWith("AgentMain\nnode.yml\n");
    }

    /// Calls `tamadactl`, and waits also for what it leaves in the background.
    ///
    /// @return with which arguments Java was started, a line for each time
    private List<String> startsOf(String... arguments) throws IOException, InterruptedException {
        try (BadInputProgram program = new BadInputProgram(folder)) {
            End end =
                    program.run(
                            Stream.concat(
                                            Stream.of(
                                                    "env",
                                                    "JAVA_HOME=" + folder.resolve("runtime"),
                                                    "HOME=" + folder,
                                                    "sh",
                                                    "-c",
                                                    "\"$@\" 3>&1 | cat",
                                                    "sh",
                                                    folder.resolve("bin/tamadactl").toString()),
                                            Stream.of(arguments))
                                    .toArray(String[]::new));
            assertThat(end.code()).as(end.said()).isZero();
        }
        return Files.readAllLines(folder.resolve("calls"));
    }

    /// A large result does not fit into the heap of the other commands.
    @Test
    void only_query_has_no_heap_limit_of_its_own() throws Exception {
        startsOf("history");

        assertThat(startsOf("-c", "ctl.yml", "query", "-c", "TABLE big"))
                .satisfiesExactly(
                        history -> assertThat(history).contains("-Xmx256m"),
                        query -> assertThat(query).doesNotContain("-Xmx"));
    }

    /// Each JVM takes about 100 MB.
    @Test
    void the_first_list_is_repeated_to_leave_a_cache_with_one_jvm_at_a_time() throws Exception {
        Path java = folder.resolve("runtime/bin/java");
        Files.writeString(
                java,
                """
                #!/bin/sh
                echo "$@" >>'%1$s/calls'
                mkdir '%1$s/runs' && sleep 0.2 && rmdir '%1$s/runs' || echo overlap >>'%1$s/calls'
                """
                        .formatted(folder));

        assertThat(startsOf("-c", "ctl.yml", "list", "demo", "-e"))
                .allMatch(line -> line.endsWith("CtlMain -c ctl.yml list demo -e"))
                .satisfiesExactly(
                        own -> assertThat(own).doesNotContain("AOTMode"),
                        next -> assertThat(next).contains("=record").doesNotContain("CacheOutput"),
                        last -> assertThat(last).contains("=create", "-XX:AOTCacheOutput="));
    }

    @Test
    void the_first_list_is_not_repeated_if_the_package_has_a_cache() throws Exception {
        shipBackends();
        Files.writeString(folder.resolve("ctl.yml"), "etcd3: {}");
        Path cache = library("tamadactl-2.0-etcd.aot", LATER);

        assertThat(startsOf("-c", folder + "/ctl.yml", "list"))
                .singleElement()
                .asString()
                .contains("-XX:AOTCache=" + cache);
    }

    @Test
    void the_first_list_is_not_repeated_in_a_container_with_little_memory() throws Exception {
        try (BadInputProgram program = new BadInputProgram(folder)) {
            assumeTrue(
                    apart(program, "mount -t tmpfs none /sys/fs/cgroup").code() == 0,
                    "this machine gives users no file systems of their own");
            End end =
                    apart(
                            program,
                            ("mount -t tmpfs none /sys/fs/cgroup; echo 524288000 >/sys/fs/cgroup/memory.max;"
                                            + " JAVA_HOME='%1$s/runtime' sh '%1$s/bin/tamadactl' list 3>&1 | cat")
                                    .formatted(folder));

            assertThat(end.code()).as(end.said()).isZero();
            assertThat(Files.readAllLines(folder.resolve("calls"))).hasSize(1);
        }
    }

    /// `FILE` has a section for Consul, and `OLD` also the DCS URL of an old `patronictl`.
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    -c FILE dsn                  | for-consul.jar
                    -k --config-file=FILE dsn    | for-consul.jar
                    -c nowhere -c FILE dsn       | for-consul.jar
                    -c FILE --help               | for-consul.jar
                    -c nowhere -d etcd3://a dsn  | for-etcd.jar
                    -c FILE -d etcd3://a dsn     | *
                    -c FILE -d consul:2379 dsn   | *
                    -c FILE -detcd3://a dsn      | *
                    -c FILE configure            | *
                    -c OLD dsn                   | *
                    -c                           | *
                    """)
    void the_tool_loads_only_its_backend(String arguments, String last) throws Exception {
        shipBackends();
        Path file = Files.writeString(folder.resolve("ctl.yml"), "consul: {}");
        Path old = Files.writeString(folder.resolve("old.yml"), "consul: {}\ndcs_api: a:2379");
        String[] words =
                arguments
                        .replace("FILE", file.toString())
                        .replace("OLD", old.toString())
                        .split(" ");

        assertThat(startsOf(words)).singleElement().asString().contains("/lib/" + last + " io.");
    }

    /// What changes something would be done twice; what goes on would do so unseen.
    @ParameterizedTest
    @ValueSource(
            strings = {
                "query demo -c insert into list values (1)",
                "switchover list --force",
                "-c list restart list pg1 --force",
                "list -eW",
                "list demo -w 5"
            })
    void other_commands_are_not_repeated_to_create_a_cache(String arguments) throws Exception {
        assertThat(startsOf(arguments.split(" "))).hasSize(1);
    }

    private void shipBackends() throws IOException {
        Path lists = Files.createDirectories(folder.resolve("libexec/class-path"));
        Files.writeString(lists.resolve("all"), "lib/tamada-ha-core-2.0.jar");
        for (String backend : List.of("raft", "etcd", "consul", "zookeeper")) {
            Files.writeString(lists.resolve(backend), "lib/for-" + backend + ".jar");
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    etcd3: {host: 'a:2379'}      | X=1                   | for-etcd.jar
                    {"exhibitor": {}}            | X=1                   | for-zookeeper.jar
                    name: a                      | PATRONI_CONSUL_HOST=a | for-consul.jar
                    raft: {}                     | PATRONI_ETCD3_HOST=a  | *
                    consul: {host: 'etcd:8500'}  | X=1                   | *
                    name: a                      | X=1                   | *
                    """)
    void only_the_configured_backend_is_loaded(String configuration, String variable, String last)
            throws Exception {
        shipBackends();
        Files.writeString(folder.resolve("node.yml"), "# or raft:\n" + configuration);
        assertThat(arguments(variable))
                .contains("/lib/" + last + "\nio.tamada")
                .doesNotContain("for-raft");
    }

    @Test
    void a_jar_that_a_user_has_added_is_loaded() throws Exception {
        shipBackends();
        library("a-store-of-somebody.jar", THEN);
        assertThat(arguments("PATRONI_ETCD3_HOST=a")).contains("/lib/*\n");
    }

    @Test
    void a_backend_prefers_its_own_cache_to_that_of_raft() throws Exception {
        shipBackends();
        Path general = library("tamada-2.0.aot", LATER);
        assertThat(arguments("PATRONI_ETCD3_HOST=a"))
                .contains("-XX:AOTCache=" + general)
                .containsSubsequence("for-raft.jar", "for-etcd.jar");
        Path own = library("tamada-2.0-etcd.aot", LATER);
        assertThat(arguments("PATRONI_ETCD3_HOST=a"))
                .contains("-XX:AOTCache=" + own)
                .doesNotContain("for-raft.jar");
    }

    /// With the lists and the jars that the build has made.
    @ParameterizedTest
    @ValueSource(strings = {"raft", "etcd", "consul", "zookeeper", "kubernetes"})
    void the_distribution_has_a_class_path_for_each_backend(String backend) throws Exception {
        try (BadInputProgram program = new BadInputProgram(folder)) {
            End end =
                    program.run(
                            "env",
                            "JAVA_HOME=" + folder.resolve("runtime"),
                            "PATRONI_CONFIGURATION=" + backend + ": {}",
                            "TAMADA_JAVA_OPTS=-XX:AOTMode=off",
                            Programs.agent().toString());
            assertThat(end.said()).contains("tamada-dcs-" + backend).doesNotContain("*");
            String classPath =
                    end.said()
                            .lines()
                            .filter(line -> line.contains(".jar:"))
                            .findFirst()
                            .orElseThrow();
            assertThat(Stream.of(classPath.split(":", -1)).map(Path::of)).allMatch(Files::exists);
        }
    }
}
