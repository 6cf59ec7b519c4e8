package io.tamada.pg.server;

import io.tamada.ha.model.AlarmCode;
import io.tamada.ha.model.Finding;
import io.tamada.pg.action.Action;
import io.tamada.pg.action.Actions;
import io.tamada.pg.os.DataWriters;
import io.tamada.pg.os.OsProcess;
import io.tamada.pg.os.Signal;
import io.tamada.pg.settings.Binaries;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Finds the programs that outlived their agent. They keep writing, so no other operation may start
/// on the same data.
public final class OrphanedProcesses {

    private final PgInstance instance;
    private final DataWriters writers;
    private final Actions actions;

    public OrphanedProcesses(PgInstance instance, DataWriters writers, Actions actions) {
        this.instance = instance;
        this.actions = actions;
        this.writers = writers;
    }

    /// Returns a finding that names such a process; empty if there is none.
    public Optional<Finding> obstacle() {
        List<OsProcess> found = all();
        return found.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        AlarmCode.DATA_DIRECTORY_UNUSABLE.finding(
                                writers.stillWriting(found.getFirst()), ""));
    }

    public List<OsProcess> all() {
        List<OsProcess> found = unrecorded();
        found.addAll(writers.alive());
        return found;
    }

    /// Kills a `pg_rewind` that would never end.
    public void killRewind(String why) throws InterruptedException {
        var _ = actions.perform(Action.KILL_STALLED_REWIND, why, this::kill);
    }

    /// Kills these processes, for a task that replaces the data. Other tasks wait for them instead.
    ///
    /// @return a finding that names a process that has survived; empty if none has
    public Optional<Finding> killAll() throws InterruptedException {
        var _ =
                actions.perform(
                        Action.KILL_ORPHANED_PROGRAMS,
                        "they were left running by an earlier agent",
                        this::kill);
        return obstacle();
    }

    private List<String> kill() throws InterruptedException {
        List<OsProcess> found = new ArrayList<>(writers.alive());
        boolean _ = writers.kill();
        for (OsProcess process : unrecorded()) {
            found.add(process);
            process.signal(Signal.KILL);
            boolean _ = process.awaitExit(Binaries.SHORT_TIMEOUT);
        }
        return found.stream().map(process -> Long.toString(process.pid())).toList();
    }

    /// Finds `pg_rewind` and `pg_basebackup` by their arguments. Patroni and earlier releases do
    /// not record their programs, so no others of theirs can be found.
    private List<OsProcess> unrecorded() {
        Path root = instance.data().root();
        List<OsProcess> found = new ArrayList<>();
        for (String program : List.of("pg_rewind", "pg_basebackup")) {
            String name = Path.of(instance.binaries().name(program)).getFileName().toString();
            found.addAll(
                    OsProcess.withArgument(name, List.of(root.toString(), "--pgdata=" + root)));
        }
        return found;
    }
}
