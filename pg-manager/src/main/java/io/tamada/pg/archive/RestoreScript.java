package io.tamada.pg.archive;

import io.tamada.pg.action.Action;
import io.tamada.pg.action.Actions;
import io.tamada.pg.archive.ArchivePlan.Step;
import io.tamada.pg.config.file.RestoreGate;
import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.internal.SideFile;
import io.tamada.pg.os.CommandRunner;
import io.tamada.pg.os.OsProcess;
import io.tamada.pg.server.Postmaster;
import io.tamada.pg.server.ServerProcesses;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Finds and cancels runs of the [RestoreGate] script, which wraps `restore_command`.
final class RestoreScript {

    private static final Pattern COMMAND_LINE =
            Pattern.compile("/bin/sh (?:/.*?/)?" + Pattern.quote(RestoreGate.SCRIPT) + " (\\S+) ");

    /// @param file the name of the WAL file that it asks for
    record Run(OsProcess process, String file) {}

    private final DataDirectory data;
    private final Postmaster postmaster;
    private final Actions actions;

    /// The postmaster that was last launched. It is kept here because it has no PID file at first.
    private volatile @Nullable OsProcess launched;

    RestoreScript(DataDirectory data, Postmaster postmaster, Actions actions) {
        this.data = data;
        this.postmaster = postmaster;
        this.actions = actions;
    }

    void launched(OsProcess process) {
        launched = process;
    }

    boolean hasServer() {
        OsProcess process = launched;
        return (process != null && process.isAlive()) || postmaster.find() != null;
    }

    /// Returns the run for which the startup process waits; null if there is none.
    @Nullable Run running() {
        OsProcess startup = ServerProcesses.listedStartup(postmaster);
        for (OsProcess child : startup == null ? List.<OsProcess>of() : startup.listedChildren()) {
            Matcher script = COMMAND_LINE.matcher(child.title());
            if (script.lookingAt()) {
                return new Run(child, script.group(1));
            }
        }
        return null;
    }

    void giveUp(Run run, Step.GiveUp step) throws IOException {
        end(run, Action.GIVE_UP_RESTORE, step.why(), step.isFirst());
    }

    void giveUp(Run run, Step.PromoteWithout step) throws IOException {
        end(run, Action.PROMOTE_WITHOUT_ARCHIVE, step.why(), true);
    }

    /// Cancels the request, so that the server treats the file as not archived. This has no effect
    /// if the script has not started its command yet, so callers repeat it.
    private void end(Run run, Action action, String why, boolean journaled) throws IOException {
        var _ =
                actions.perform(
                        action,
                        why,
                        () -> {
                            List<OsProcess> children = run.process().listedChildren();
                            if (!children.isEmpty()) {
                                // Deleting this file makes the script exit with 1. The exit status
                                // of a killed command would otherwise stop the server.
                                Files.deleteIfExists(
                                        SideFile.RESTORE_STATE.of(data.root(), "open"));
                                children.forEach(child ->
                                        ProcessHandle.of(child.pid())
                                                .ifPresent(CommandRunner::killTree));
                            }
                            return journaled ? List.of(run.file()) : List.<String>of();
                        });
    }
}
