package example;

import io.tamada.ha.dcs.Subscription;
import io.tamada.ha.model.ControlData;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.PendingRestart;
import io.tamada.ha.model.SystemId;
import io.tamada.ha.model.Timeline;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.model.WalSender;
import io.tamada.ha.port.Divergence;
import io.tamada.ha.port.OrderResult;
import io.tamada.ha.port.PostgresControl;
import io.tamada.ha.port.PostgresOrder;
import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.port.TaskProgress;
import io.tamada.ha.port.TaskResult;
import io.tamada.ha.time.Deadline;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/// Just enough of a [PostgresControl] for a first failover, on PostgreSQL 13 or later. It has no
/// passwords, slots or rewind, and lets only this user connect, through a socket in a private
/// directory. `PostgresManager` in `tamada-pg-manager` is the complete one.
final class PlainPostgres implements PostgresControl {

    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private static final String PROBE =
            """
            SELECT pg_is_in_recovery(), (SELECT system_identifier FROM pg_control_system()),
                current_setting('server_version_num'), extract(epoch FROM pg_postmaster_start_time())::bigint,
                CASE WHEN pg_is_in_recovery() THEN coalesce(pg_last_wal_receive_lsn(), '0/0') ELSE pg_current_wal_flush_lsn() END,
                coalesce(pg_last_wal_replay_lsn(), '0/0'), (SELECT status FROM pg_stat_wal_receiver),
                CASE WHEN NOT pg_is_in_recovery() THEN ('x' || left(pg_walfile_name(pg_current_wal_lsn()), 8))::bit(32)::int
                    ELSE coalesce((SELECT nullif(received_tli, 0) FROM pg_stat_wal_receiver), (SELECT timeline_id FROM pg_control_checkpoint())) END,
                current_setting('synchronous_standby_names'),
                (SELECT string_agg(concat_ws(' ', application_name, state, sync_state, sync_priority, flush_lsn), ',')
                    FROM pg_stat_replication WHERE flush_lsn IS NOT NULL)
            """;

    private final Path programs;
    private final Path data;
    private final Path sockets;
    private final int port;
    private volatile Upstream upstream = Upstream.none();
    private volatile String synchronousStandbys = "";
    private volatile boolean primary;

    /// @param data has the member's name, under which the primary then knows this standby
    PlainPostgres(Path programs, Path data, int port) throws IOException {
        this.programs = programs;
        this.data = data;
        this.port = port;
        sockets =
                Files.createDirectories(
                        data.resolveSibling("sockets"),
                        PosixFilePermissions.asFileAttribute(
                                PosixFilePermissions.fromString("rwx------")));
    }

    String connUrl() {
        return "postgres://localhost:" + port + "/postgres";
    }

    @Override
    public LocalPostgres look(Deadline by) throws InterruptedException {
        if (!Files.exists(data.resolve("global/pg_control"))) {
            return new LocalPostgres.NoData(null);
        }
        try {
            return running(psql(PROBE, by.remaining()).split("\\|", -1));
        } catch (IOException e) {
            return isUp()
                    ? new LocalPostgres.Unresponsive(null, primary, Duration.ZERO, e.toString())
                    : new LocalPostgres.Stopped(
                            control(by.remaining()),
                            false,
                            Files.exists(data.resolve("standby.signal")),
                            Files.exists(data.resolve("backup_label")),
                            null);
        }
    }

    private LocalPostgres running(String[] row) {
        LocalPostgres.Server server =
                new LocalPostgres.Server(
                        new SystemId(row[1]),
                        Integer.parseInt(row[2]),
                        Instant.ofEpochSecond(Long.parseLong(row[3])),
                        Timeline.of(Integer.parseInt(row[7])),
                        false,
                        PendingRestart.NONE,
                        Stream.of(row[9].split(",", -1))
                                .filter(sender -> !sender.isEmpty())
                                .map(PlainPostgres::sender)
                                .toList(),
                        Map.of());
        primary = row[0].equals("f");
        Lsn end = Lsn.parse(row[4]);
        String state = row[6].equals("streaming") ? row[6] : null;
        return primary
                ? new LocalPostgres.Primary(server, end, row[8], "on", null, true)
                : new LocalPostgres.Standby(
                        server, end, Lsn.parse(row[5]), null, false, state, upstream, null);
    }

    private static WalSender sender(String text) {
        String[] fields = text.split(" ", -1);
        Lsn flushed = Lsn.parse(fields[4]);
        int priority = Integer.parseInt(fields[3]);
        return new WalSender(
                fields[0], "", null, fields[1], fields[2], priority, flushed, flushed, flushed);
    }

    private ControlData control(Duration timeout) throws InterruptedException {
        Map<String, String> fields = new HashMap<>();
        try {
            run(timeout, "pg_controldata")
                    .lines()
                    .map(line -> line.split(": +", 2))
                    .forEach(field -> fields.put(field[0], field[field.length - 1]));
        } catch (IOException e) {
            return null;
        }
        return new ControlData(
                new SystemId(fields.get("Database system identifier")),
                ControlData.State.of(fields.get("Database cluster state")),
                Lsn.parse(fields.get("Latest checkpoint location")),
                Timeline.of(Integer.parseInt(fields.get("Latest checkpoint's TimeLineID"))),
                null,
                null,
                false,
                null);
    }

    @Override
    public OrderResult apply(PostgresOrder order, Deadline by) throws InterruptedException {
        try {
            if (order instanceof PostgresOrder.Follow follow) {
                configure(follow.upstream());
                run(by.remaining(), "pg_ctl", "reload");
            } else if (order instanceof PostgresOrder.SetSynchronousStandbys names) {
                synchronousStandbys = names.value();
                configure(upstream);
                run(by.remaining(), "pg_ctl", "reload");
            }
            return OrderResult.DONE;
        } catch (IOException e) {
            return new OrderResult.Failed(e.toString());
        }
    }

    @Override
    public TaskResult run(PostgresTask task, TaskProgress progress) {
        try {
            switch (task) {
                case PostgresTask.Initialize _ -> {
                    run(TIMEOUT, "initdb", "--auth-local=peer", "--auth-host=reject");
                    start(Upstream.none());
                }
                case PostgresTask.FinishBootstrap _ -> {}
                case PostgresTask.Clone clone -> {
                    // The engine may probe at any time, and must not see half a copy.
                    Path copy = data.resolveSibling(data.getFileName() + ".copy");
                    run(
                            TIMEOUT,
                            "pg_basebackup",
                            "-c",
                            "fast",
                            "-D",
                            copy.toString(),
                            "-d",
                            conninfo(clone.source()));
                    Files.createFile(copy.resolve("standby.signal"));
                    Files.move(copy, data);
                }
                case PostgresTask.StartPrimary _ -> start(Upstream.none());
                case PostgresTask.StartStandby standby -> {
                    Files.writeString(data.resolve("standby.signal"), "");
                    start(standby.upstream());
                }
                case PostgresTask.Promote promote -> {
                    // The lease may have expired since the engine decided.
                    if (!promote.lease().isHeldNow()) {
                        return new TaskResult.Failed("the leader lease has expired", true);
                    }
                    run(TIMEOUT, "pg_ctl", "promote");
                }
                case PostgresTask.Stop stop ->
                        run(
                                TIMEOUT,
                                "pg_ctl",
                                "stop",
                                "-m",
                                stop.mode().name().toLowerCase(Locale.ROOT));
                default -> {
                    return new TaskResult.Failed("not implemented: " + task.title(), false);
                }
            }
            return TaskResult.success();
        } catch (IOException e) {
            return new TaskResult.Failed(e.toString(), true);
        } catch (InterruptedException e) {
            return new TaskResult.Cancelled();
        }
    }

    private void start(Upstream source) throws IOException, InterruptedException {
        configure(source);
        run(TIMEOUT, "pg_ctl", "start", "-l", data + ".log");
    }

    private void configure(Upstream source) throws IOException {
        Files.writeString(
                data.resolve("postgresql.auto.conf"),
                """
                listen_addresses = ''
                port = %d
                unix_socket_directories = '%s'
                cluster_name = '%s'
                primary_conninfo = '%s'
                synchronous_standby_names = '%s'
                """
                        .formatted(
                                port,
                                sockets,
                                data.getFileName(),
                                conninfo(source),
                                synchronousStandbys));
        upstream = source;
    }

    private String conninfo(Upstream source) {
        return source instanceof Upstream.Member member
                ? "host=" + sockets + " port=" + URI.create(member.connUrl()).getPort()
                : "";
    }

    /// Only a server that has never been a primary is known to share the leader's history here.
    @Override
    public Divergence divergenceFrom(Upstream source, Deadline by) {
        return Files.exists(data.resolve("standby.signal"))
                ? new Divergence.None()
                : new Divergence.Undecided("this example cannot compare timelines");
    }

    @Override
    public boolean fence(Deadline by) {
        try {
            run(by.remaining(), "pg_ctl", "stop", "-m", "immediate");
        } catch (IOException e) {
            // It was not running, or is still running, which the result says.
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return !isUp();
    }

    private boolean isUp() {
        return Files.exists(data.resolve("postmaster.pid"));
    }

    @Override
    public Subscription onChange(Runnable wakeUp) {
        return () -> {};
    }

    @Override
    public void close() {}

    String sql(String statement) throws IOException, InterruptedException {
        return psql(statement, TIMEOUT);
    }

    private String psql(String statement, Duration timeout)
            throws IOException, InterruptedException {
        return run(
                timeout,
                "psql",
                "-XAtq",
                "-h",
                sockets.toString(),
                "-p",
                "" + port,
                "-c",
                statement,
                "postgres");
    }

    private String run(Duration timeout, String program, String... arguments)
            throws IOException, InterruptedException {
        ProcessBuilder command = new ProcessBuilder(programs.resolve(program).toString());
        command.command().addAll(List.of(arguments));
        command.environment().putAll(Map.of("PGDATA", data.toString(), "LC_ALL", "C"));
        Process process = command.redirectErrorStream(true).start();
        try {
            if (!process.waitFor(timeout)) {
                throw new IOException(program + " timed out");
            }
            String output =
                    new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8)
                            .strip();
            if (process.exitValue() != 0) {
                throw new IOException(program + " failed: " + output);
            }
            return output;
        } finally {
            process.destroy();
        }
    }
}
