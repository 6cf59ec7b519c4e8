package io.tamada.pg.task;

import io.tamada.ha.time.TimeSource;
import io.tamada.pg.config.file.ConfigFiles;
import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.os.DetachedLauncher;
import io.tamada.pg.os.OsProcess;
import io.tamada.pg.server.Changes;
import io.tamada.pg.server.Fences;
import io.tamada.pg.server.Postmaster;
import io.tamada.pg.server.ServerLog;
import io.tamada.pg.server.ServerRun;
import io.tamada.pg.settings.Binaries;
import io.tamada.pg.settings.Parameters;
import io.tamada.pg.settings.ServerSettings;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Launches a postmaster, unless the member has been fenced since its task began.
public final class Launch {

    private static final System.Logger LOG = System.getLogger(Launch.class.getName());

    private final TimeSource time;
    private final Supplier<ServerSettings> settings;
    private final DataDirectory data;
    private final Binaries binaries;
    private final ConfigFiles files;
    private final Postmaster postmaster;
    private final Fences fences;
    private final ServerRun run;
    private final Changes changes;

    public Launch(
            TimeSource time,
            Supplier<ServerSettings> settings,
            DataDirectory data,
            Binaries binaries,
            ConfigFiles files,
            Postmaster postmaster,
            Fences fences,
            ServerRun run,
            Changes changes) {
        this.time = time;
        this.settings = settings;
        this.data = data;
        this.binaries = binaries;
        this.files = files;
        this.postmaster = postmaster;
        this.fences = fences;
        this.run = run;
        this.changes = changes;
    }

    ServerLog openLog() throws IOException {
        return ServerLog.openAt(ServerLog.file(settings.get(), data));
    }

    boolean wasFencedSince(long fence) {
        return fences.count() != fence;
    }

    /// @return null if it has already exited
    @Nullable OsProcess launch(Parameters parameters, long fence) throws IOException {
        List<String> argv =
                new ArrayList<>(
                        List.of(
                                binaries.path("postgres"),
                                "-D",
                                data.root().toString(),
                                "--config-file=" + files.conf()));
        argv.addAll(parameters.arguments());
        Map<String, String> environment = new HashMap<>(postmaster.ignoringStalePid());
        String arenas = System.getenv("PG_MALLOC_ARENA_MAX");
        if (arenas != null) {
            environment.put("MALLOC_ARENA_MAX", arenas);
        }

        return fences.launchUnlessFenced(
                fence,
                () -> {
                    run.launched(time.nanos());
                    OsProcess process =
                            postmaster.launch(() ->
                                    DetachedLauncher.launch(
                                            argv,
                                            data.root(),
                                            ServerLog.file(settings.get(), data),
                                            environment));
                    if (process != null) {
                        changes.watchPostmaster(process);
                        LOG.log(
                                System.Logger.Level.INFO,
                                "Started PostgreSQL, PID {0}",
                                Long.toString(process.pid()));
                    }
                    return process;
                });
    }
}
