package io.tamada.pg.rewind;

import io.tamada.ha.model.Upstream;
import io.tamada.ha.time.TimeSource;
import io.tamada.pg.os.OsProcess;
import io.tamada.pg.os.Wait;
import io.tamada.pg.server.OrphanedProcesses;
import io.tamada.pg.server.ProgressMeter;
import io.tamada.pg.server.ServerRole;
import io.tamada.pg.sql.ConnInfo;
import io.tamada.pg.sql.ServerAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Kills a `pg_rewind` that has outlived its task, and waits for a source that has frozen. The
/// kernel of such a host still answers TCP keepalives, so the program would wait forever.
final class StalledRewind {

    private static final Duration IDLE = Duration.ofSeconds(3);
    private static final Duration SAMPLE = Duration.ofMillis(1100);

    private final TimeSource time;
    private final OrphanedProcesses orphans;
    private final RewindSource source;
    private final ServerRole role;

    StalledRewind(
            TimeSource time, OrphanedProcesses orphans, RewindSource source, ServerRole role) {
        this.time = time;
        this.orphans = orphans;
        this.source = source;
        this.role = role;
    }

    /// If the divergence check has failed, the standby is started without an upstream. The leader
    /// is then taken to be the server of the last attempted check.
    void killIfStalledBeforeStart() throws InterruptedException {
        killIfStalled(role.lastCompared());
    }

    /// Killing `pg_rewind` may force a new clone. So it is killed only if another server leads by
    /// now, the program is idle, and its own source does not respond.
    void killIfStalled(Upstream leader) throws InterruptedException {
        ServerAddress wanted = source.address(leader);
        List<OsProcess> programs = wanted == null ? List.of() : orphans.all();
        ServerAddress used = sourceOf(programs);
        if (wanted == null || used == null || wanted.each().containsAll(used.each())) {
            return;
        }
        ProgressMeter meter = ProgressMeter.ofWork(time, orphans::all);
        // The first sample counts all work since the program began.
        Wait.pause(SAMPLE);
        var _ = meter.stalled();
        Duration stalled;
        do {
            Wait.pause(SAMPLE);
            stalled = meter.stalled();
        } while (!stalled.isZero()
                && stalled.compareTo(IDLE) < 0
                && orphans.obstacle().isPresent());
        if (stalled.compareTo(IDLE) >= 0 && !source.responds(used)) {
            orphans.killRewind(
                    "it makes no progress, and its source " + used.urlForm() + " does not respond");
        }
    }

    private static @Nullable ServerAddress sourceOf(List<OsProcess> programs) {
        for (OsProcess program : programs) {
            List<String> arguments = program.arguments();
            int option = arguments.indexOf("--source-server");
            if (option >= 0 && option + 1 < arguments.size()) {
                Map<String, String> login = ConnInfo.parse(arguments.get(option + 1));
                String host = login.get("host");
                String port = login.get("port");
                return host == null || port == null ? null : new ServerAddress(host, port);
            }
        }
        return null;
    }
}
