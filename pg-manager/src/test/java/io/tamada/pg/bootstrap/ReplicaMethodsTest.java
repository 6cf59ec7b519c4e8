package io.tamada.pg.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.PostgresState;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.port.TaskProgress;
import io.tamada.ha.port.TaskResult;
import io.tamada.pg.Scripts;
import io.tamada.pg.ServerFixture;
import io.tamada.pg.TestServer;
import io.tamada.pg.UnpackedServer;
import io.tamada.pg.format.DataDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Replicas made by the user's methods and by base backups with options, from a real server.
@Tag("integration")
class ReplicaMethodsTest {

    @TempDir Path folder;
    private TestServer source;
    private TestServer replica;

    @BeforeEach
    void begin() {
        source = new TestServer("one", folder);
        replica = new TestServer("two", folder);
    }

    @AfterEach
    void end() {
        replica.close();
        source.close();
    }

    private String script(String name, String text) {
        return Scripts.write(folder, name, text).toString();
    }

    private void use(Map<String, ?> settings) {
        replica.section.putAll(settings);
        replica.restartAgent();
    }

    private TaskResult cloneFrom(Upstream upstream) {
        return replica.run(new PostgresTask.Clone(upstream, false));
    }

    private Path junk() {
        return replica.data().resolve("base/junk");
    }

    @Test
    void the_first_working_method_is_used_and_files_of_failed_ones_are_removed()
            throws IOException {
        source.bootstrap();
        String halfway =
                script(
                        "halfway",
                        "mkdir -p '%1$s/base'; touch '%1$s/base/junk'; echo no such backup >&2; exit 3"
                                .formatted(replica.data()));
        String copy =
                script(
                        "copy",
                        """
                        printf '%%s\\n' "$@" > '%s'
                        for a; do case $a in
                            --datadir=*) to=${a#*=} ;;
                            --connstring=*) from=${a#*=} ;;
                        esac; done
                        exec pg_basebackup -w -c fast -D "$to" -d "$from"
                        """
                                .formatted(folder.resolve("arguments")));
        use(
                Map.of(
                        "create_replica_methods",
                        List.of("halfway", "copy", "basebackup"),
                        "halfway",
                        Map.of("command", halfway),
                        "copy",
                        Map.of("command", copy, "stanza", "main")));

        replica.cloneAndStart(source);

        assertThat(junk()).doesNotExist();
        assertThat(Files.readAllLines(folder.resolve("arguments")))
                .contains(
                        "--stanza=main",
                        "--scope=test",
                        "--role=replica",
                        "--datadir=" + replica.data())
                .anyMatch(a ->
                        a.startsWith("--connstring=")
                                && a.contains("user=repl")
                                && a.contains("keepalives_idle="))
                .noneMatch(a -> a.contains("password"));
    }

    @Test
    void if_all_methods_fail_each_is_reported_and_a_retry_is_possible() {
        source.bootstrap();
        use(
                Map.of(
                        "create_replica_methods",
                        List.of("absent", "empty"),
                        "absent",
                        Map.of("command", folder.resolve("not-there").toString()),
                        "empty",
                        Map.of("command", "true")));

        TaskResult.Failed failed = (TaskResult.Failed) cloneFrom(source.upstream());

        assertThat(failed.problem())
                .contains("absent", "exit code 127", "empty", "did not create a database cluster");
        assertThat(failed.retry()).isTrue();
        assertThat(replica.look()).isEqualTo(new LocalPostgres.NoData(null));
        use(Map.of("create_replica_methods", List.of("basebackup")));
        replica.cloneAndStart(source);
    }

    @Test
    void a_method_that_keeps_data_finds_it_and_loses_none_when_it_fails() throws IOException {
        source.bootstrap(replica);
        replica.succeed(
                new PostgresTask.Stop(
                        PostgresTask.Stop.Mode.FAST,
                        true,
                        null,
                        PostgresTask.Stop.Reason.SWITCHOVER));
        String delta =
                script(
                        "delta",
                        "echo \"$#$*\" > '%s'; test -e '%s/PG_VERSION' && exit $(cat '%s')"
                                .formatted(
                                        folder.resolve("told"),
                                        replica.data(),
                                        folder.resolve("code")));
        use(
                Map.of(
                        "create_replica_methods",
                        List.of("delta"),
                        "delta",
                        Map.of(
                                "command",
                                delta,
                                "keep_data",
                                true,
                                "no_params",
                                true,
                                "no_leader",
                                true)));
        Files.writeString(folder.resolve("code"), "1");

        assertThat(cloneFrom(Upstream.none())).isInstanceOf(TaskResult.Failed.class);
        assertThat(replica.data().resolve("global/pg_control")).exists();

        Files.writeString(folder.resolve("code"), "0");
        assertThat(cloneFrom(Upstream.none())).isEqualTo(TaskResult.success());
        assertThat(Files.readString(folder.resolve("told")).strip()).isEqualTo("0");
        replica.succeed(
                new PostgresTask.StartStandby(source.upstream(), false, TestServer.PATIENCE));
        replica.awaitStreaming();
    }

    @Test
    void files_of_a_cancelled_method_are_removed_even_if_another_has_keep_data() throws Exception {
        source.bootstrap();
        String copy =
                script(
                        "copy",
                        "mkdir -p '%1$s/global'; echo 15 > '%1$s/PG_VERSION'; touch '%1$s/global/pg_control' '%2$s/begun'; sleep 600"
                                .formatted(replica.data(), folder));
        use(
                Map.of(
                        "create_replica_methods",
                        List.of("copy", "delta"),
                        "copy",
                        Map.of("command", copy),
                        "delta",
                        Map.of("command", "false", "keep_data", true)));
        Thread task = Thread.ofVirtual().start(() -> cloneFrom(source.upstream()));
        TestServer.awaitTrue("the copy", () -> Files.exists(folder.resolve("begun")));

        task.interrupt();

        assertThat(task.join(TestServer.PATIENCE)).isTrue();
        assertThat(replica.data()).isEmptyDirectory();
    }

    @Test
    void the_output_of_a_method_is_not_published() {
        String talks = script("talks", "echo KEY=hush; echo KEY=hush >&2; exit 3");
        use(
                Map.of(
                        "create_replica_methods",
                        List.of("own"),
                        "own",
                        Map.of("command", talks, "no_leader", true)));
        List<String> told = new CopyOnWriteArrayList<>();

        TaskResult result =
                replica.manager.run(
                        new PostgresTask.Clone(Upstream.none(), false), detailsInto(told));

        assertThat(result + " " + told).contains("own", "exit code 3").doesNotContain("hush");
    }

    @Test
    void a_directory_that_a_failed_method_has_put_in_place_is_not_started() throws IOException {
        source.bootstrap();
        Files.createDirectories(replica.data());
        String swaps =
                script(
                        "swaps",
                        "cp -r '%1$s' '%2$s.new'; rm '%2$s.new/postmaster.pid'; mv -T '%2$s.new' '%2$s'; exit 1"
                                .formatted(source.data(), replica.data()));
        use(
                Map.of(
                        "create_replica_methods",
                        List.of("own"),
                        "own",
                        Map.of("command", swaps, "keep_data", true)));

        assertThat(cloneFrom(source.upstream())).isInstanceOf(TaskResult.Failed.class);
        replica.restartAgent();

        assertThat(replica.data().resolve("global/pg_control")).exists();
        assertThat(replica.look()).isEqualTo(new LocalPostgres.NoData(null));
    }

    @Test
    void data_behind_a_link_that_moved_during_a_failed_method_is_neither_deleted_nor_started()
            throws IOException {
        replica.bootstrap();
        replica.succeed(ServerFixture.FAST);
        Path real = Files.move(replica.data(), folder.resolve("real"));
        Files.createSymbolicLink(replica.data(), Files.createDirectory(folder.resolve("empty")));
        String moves = script("moves", "ln -sfn '%s' '%s'; exit 1".formatted(real, replica.data()));
        use(
                Map.of(
                        "create_replica_methods",
                        List.of("own"),
                        "own",
                        Map.of("command", moves, "no_leader", true)));

        assertThat(cloneFrom(Upstream.none())).isInstanceOf(TaskResult.Failed.class);

        assertThat(real.resolve("global/pg_control")).exists();
        assertThat(replica.look())
                .isInstanceOf(LocalPostgres.NoData.class)
                .asString()
                .contains("may hold the result");
    }

    @Test
    void without_a_source_only_methods_that_need_none_are_tried() {
        use(
                Map.of(
                        "create_replica_methods",
                        List.of("basebackup", "needy", "spelt-as-once"),
                        "needy",
                        Map.of("command", "true"),
                        "spelt-as-once",
                        Map.of("command", "true", "no_master", 1)));

        TaskResult.Failed failed = (TaskResult.Failed) cloneFrom(Upstream.none());

        assertThat(failed.problem())
                .contains(
                        "basebackup needs a running source",
                        "needy needs a running source (no_leader is not set)",
                        "replica method spelt-as-once did not create a database cluster");
    }

    @Test
    void a_base_backup_takes_its_options_the_wal_directory_and_tablespaces() throws IOException {
        source.bootstrap();
        Path space = Files.createDirectory(folder.resolve("space"));
        source.sql("CREATE TABLESPACE space LOCATION '" + space + "'");
        source.sql("CREATE TABLE public.t TABLESPACE space AS SELECT 7 AS x");
        String mapping = space + "=" + folder.resolve("space2");
        use(
                Map.of(
                        "basebackup",
                        List.of(
                                "verbose",
                                Map.of("waldir", folder.resolve("wal").toString()),
                                Map.of("tablespace-mapping", mapping),
                                Map.of("host", "nowhere"))));
        replica.cloneAndStart(source);
        assertThat(replica.data().resolve("pg_wal").toRealPath())
                .isEqualTo(folder.resolve("wal").toRealPath());
        assertThat(folder.resolve("space2")).isNotEmptyDirectory();
        assertThat(replica.sql("SELECT x FROM public.t")).isEqualTo("7");

        assertThat(replica.manager.fence(replica.soon())).isTrue();
        use(
                Map.of(
                        "basebackup",
                        Map.of(
                                "max-rate",
                                "12M",
                                "waldir",
                                folder.resolve("wal").toString(),
                                "tablespace-mapping",
                                mapping)));
        List<String> told = new CopyOnWriteArrayList<>();
        PostgresTask copy = new PostgresTask.Clone(source.upstream(), false);
        assertThat(replica.manager.run(copy, detailsInto(told))).isEqualTo(TaskResult.success());
        assertThat(told).anyMatch(text -> text.matches("\\d+% of \\d+ MB, .* MB/s, \\d+ s left"));
        replica.succeed(
                new PostgresTask.StartStandby(source.upstream(), false, TestServer.PATIENCE));
        assertThat(replica.sql("SELECT x FROM public.t")).isEqualTo("7");
    }

    private static TaskProgress detailsInto(List<String> told) {
        return new TaskProgress() {
            @Override
            public void state(PostgresState state) {}

            @Override
            public void detail(String text) {
                told.add(text);
            }
        };
    }

    @Test
    void an_interrupted_base_backup_is_retried_despite_leftover_tablespaces() throws IOException {
        source.bootstrap();
        Path programs = UnpackedServer.ofThisMachine();
        List<Map<String, String>> mappings = new ArrayList<>();
        for (String name : List.of("first", "second")) {
            Path space = Files.createDirectory(folder.resolve(name));
            source.sql("CREATE TABLESPACE " + name + " LOCATION '" + space + "'");
            source.sql("CREATE TABLE public." + name + " TABLESPACE " + name + " AS SELECT 7 AS x");
            mappings.add(Map.of("tablespace-mapping", space + "=" + folder.resolve(name + "2")));
        }
        String left = "PG_" + new DataDirectory(source.data()).version().majorText() + "_1";
        // What the program leaves of itself when the source goes away.
        String broken =
                script(
                        "pg_basebackup",
                        """
                        test -e '%1$s/tried' && exec '%2$s/pg_basebackup' "$@"
                        mkdir -p '%1$s/first2/%3$s'
                        touch '%1$s/first2/%3$s/half' '%1$s/tried'
                        exit 1
                        """
                                .formatted(folder, programs, left));
        use(
                Map.of(
                        "bin_dir",
                        programs.toString(),
                        "bin_name",
                        Map.of("pg_basebackup", broken),
                        "basebackup",
                        mappings));

        replica.cloneAndStart(source);

        assertThat(folder.resolve("first2").resolve(left)).doesNotExist();
        assertThat(replica.sql("SELECT x FROM public.first")).isEqualTo("7");
        assertThat(replica.sql("SELECT x FROM public.second")).isEqualTo("7");
        assertThat(folder.resolve("second2")).isNotEmptyDirectory();
    }

    @Test
    void boolean_and_empty_options_are_passed_as_patroni_does() throws IOException {
        Path arguments = folder.resolve("arguments");
        Path command =
                Scripts.write(folder, "print", "printf '%s\\n' \"$@\" > '" + arguments + "'");
        Map<String, @Nullable Object> method =
                new HashMap<>(Map.of("command", command.toString(), "delta", true, "force", false));
        method.put("target", null);
        method.put("no_leader", true);
        use(Map.of("create_replica_methods", List.of("print"), "print", method));

        assertThat(cloneFrom(Upstream.none())).isInstanceOf(TaskResult.Failed.class);

        assertThat(Files.readAllLines(arguments))
                .contains("--delta=True", "--force=False", "--target=None", "--no_leader=True");
    }
}
