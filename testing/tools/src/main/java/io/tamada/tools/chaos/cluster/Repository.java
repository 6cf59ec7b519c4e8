package io.tamada.tools.chaos.cluster;

import io.tamada.ctl.chaos.ChaosWriter;
import io.tamada.harness.Account;
import io.tamada.harness.Cluster;
import io.tamada.harness.Daemon;
import io.tamada.harness.JsonTree;
import io.tamada.harness.Member;
import io.tamada.harness.PrivateFiles;
import io.tamada.harness.Shell;
import io.tamada.harness.Sql;
import io.tamada.tools.Signals;
import io.tamada.tools.chaos.Wait;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/// A pgBackRest repository that all members share, set up as in the manual.
@NullMarked
public final class Repository {

    private final Lab lab;
    private final Path folder;
    private String latestBackup = "";

    public Repository(Lab lab, Path folder) throws IOException {
        this.lab = lab;
        this.folder = folder;
        Files.createDirectories(files());
    }

    private Path files() {
        return folder.resolve("repository");
    }

    private static Path configuration(Member member) {
        return member.folder().resolve("pgbackrest.conf");
    }

    public String archiveCommand() {
        return (lab.isBusy() ? "sleep 0.5 && " : "") + command() + " archive-push %p";
    }

    private String command() {
        return lab.path("pgbackrest") + " --stanza=demo";
    }

    /// Makes a member use the repository for all but `archive_command`, which needs the stanza.
    public void configure(Member member) throws IOException {
        Files.writeString(
                configuration(member),
                """
                [global]
                repo1-path=%s
                repo1-retention-full=99
                repo1-bundle=y
                compress-type=lz4
                start-fast=y
                archive-timeout=20
                log-level-file=off
                lock-path=%2$s/locks
                spool-path=%2$s/spool
                [demo]
                pg1-path=%3$s
                pg1-socket-path=%2$s
                pg1-port=%4$d
                pg1-user=postgres
                """
                        .formatted(files(), member.folder(), member.data(), member.postgresPort()));
        PrivateFiles.write(
                folder.resolve("pgpass"), "*:*:*:postgres:" + Account.SUPERUSER.password());
        member.environment().put("PGBACKREST_CONFIG", configuration(member).toString());
        member.edit(
                """
                postgresql:
                  create_replica_methods: [pgbackrest, basebackup]
                  pgbackrest: {command: '%1$s --delta restore', keep_data: true, no_params: true}
                  recovery_conf: {restore_command: '%1$s archive-get %%f "%%p"'}
                  post_upgrade: '%2$s'
                """
                        .formatted(
                                command(),
                                Hooks.script(
                                        member,
                                        "post_upgrade",
                                        command() + " --no-online stanza-upgrade")));
    }

    /// Runs pgBackRest with a member's configuration.
    public String run(Member member, Object... arguments) throws IOException, InterruptedException {
        List<String> prefix = new ArrayList<>(lab.asUser());
        prefix.addAll(
                List.of(
                        "env",
                        "PGPASSFILE=" + folder.resolve("pgpass"),
                        lab.path("pgbackrest").toString(),
                        "--stanza=demo",
                        "--config=" + configuration(member)));
        return Shell.PLAIN.run(prefix, List.of(arguments));
    }

    public void backUp(Member primary) throws IOException, InterruptedException {
        run(primary, "--type=full", "backup");
        latestBackup =
                JsonTree.of(run(primary, "--output=json", "info"))
                        .items()
                        .getFirst()
                        .at("backup")
                        .items()
                        .getLast()
                        .at("label")
                        .text();
    }

    public void setReachable(boolean reachable) throws IOException, InterruptedException {
        Shell.PLAIN.run("chmod", reachable ? "755" : "0", files());
    }

    /// Restores the latest backup with all archived WAL, and returns the IDs of its rows.
    ///
    /// @param programs of the backup's PostgreSQL version
    public Set<Long> restore(Member like, Path programs)
            throws IOException, InterruptedException, SQLException {
        Path drill = folder.resolve("drill");
        Shell.PLAIN.run("rm", "-rf", drill);
        run(like, "--pg1-path=" + drill, "--archive-mode=off", "--set=" + latestBackup, "restore");
        Daemon server = new Daemon(folder, "drill");
        List<String> command = new ArrayList<>(lab.asUser());
        command.addAll(
                List.of(
                        programs.resolve("postgres").toString(),
                        "-D",
                        drill.toString(),
                        "-k",
                        drill.toString(),
                        "--port=5432",
                        "--listen_addresses=",
                        "--hot_standby=off",
                        "--fsync=off",
                        "--dynamic_shared_memory_type=mmap",
                        "--hba_file=" + drill.resolve("pg_hba.conf"),
                        "--ident_file=" + drill.resolve("pg_ident.conf")));
        server.start(command, Map.of());
        Path socket = drill.resolve(".s.PGSQL.5432");
        try {
            Wait.until(
                    Cluster.TIMEOUT,
                    () -> {
                        if (server.process().isPresent()) {
                            Sql.connectLocally(socket, "postgres").close();
                        }
                        return true;
                    });
            try (Connection connection = Sql.connectLocally(socket, "postgres")) {
                return ChaosWriter.stored(connection);
            }
        } finally {
            Signals.send("QUIT", server.process().stream().toList());
            Wait.until(Cluster.TIMEOUT, () -> server.process().isEmpty());
        }
    }
}
