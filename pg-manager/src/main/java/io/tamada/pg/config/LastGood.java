package io.tamada.pg.config;

import io.tamada.ha.model.PendingRestart;
import io.tamada.pg.process.Command;
import io.tamada.pg.server.Binaries;
import io.tamada.pg.server.PostgresInstance;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Remembers the configuration that is installed and the one that last started, and falls back to
/// the latter if a start fails.
final class LastGood {

    private static final System.Logger LOG = System.getLogger(LastGood.class.getName());

    /// An earlier value could acknowledge a commit that no standby has.
    private static final String NEVER_RESTORED = "synchronous_commit";

    /// @param accepted before the fallback was applied
    private record Installed(ServerConfig accepted, ServerConfig written) {}

    private volatile @Nullable Installed installed;

    private @Nullable ServerConfig launched;

    /// Its fallback is on disk only after the server has started with it.
    private volatile @Nullable StartRecord record;

    private @Nullable StartRecord record(PostgresInstance instance) {
        if (record == null) {
            record = StartRecord.read(instance);
        }
        return record;
    }

    /// Returns what stays in force instead of a rejected change. Returns null if this member's
    /// server has never run, because the files are then those of `initdb` or of another member.
    synchronized @Nullable ServerConfig inForce(PostgresInstance instance) {
        if (record(instance) == null && instance.postmaster.find() == null) {
            return null;
        }
        Installed now = installed;
        return now != null ? now.written() : instance.files.readConfig();
    }

    StartRecord.@Nullable Fallback fallback() {
        StartRecord now = record;
        return now == null ? null : now.fallback();
    }

    /// Returns the configuration to write.
    synchronized ServerConfig install(PostgresInstance instance, ServerConfig accepted) {
        StartRecord now = record(instance);
        StartRecord.Fallback fallback = fallback();
        ServerConfig written = accepted;
        if (now != null && fallback != null) {
            if (fallback.appliesTo(accepted)) {
                written = accepted.with(fallback.settings(), now.started());
            } else {
                save(instance, new StartRecord(now.started(), null));
            }
        }
        installed = new Installed(accepted, written);
        return written;
    }

    /// A server is about to read the installed configuration.
    synchronized void launches() {
        Installed now = installed;
        launched = now == null ? null : now.written();
    }

    /// The server that was last launched accepts connections.
    synchronized void started(PostgresInstance instance) {
        if (launched != null) {
            save(instance, new StartRecord(launched, fallback()));
        }
    }

    /// Derives the record of a server that another agent has started.
    synchronized void adopt(PostgresInstance instance, PendingRestart pending) {
        Installed now = installed;
        if (now != null && record(instance) == null) {
            Map<String, String> running = new HashMap<>();
            pending.reasons().forEach((name, change) -> running.put(name, change.oldValue()));
            running.keySet().removeAll(RecoverySettings.NAMES);
            save(instance, new StartRecord(now.written().with(running), null));
        }
    }

    private void save(PostgresInstance instance, StartRecord next) {
        record = next;
        next.write(instance);
    }

    /// Restores more of the configuration that last started: first the parameters that only a start
    /// applies, then all parameters, and only then the access rules.
    ///
    /// @return false if nothing is left to restore
    boolean fallBack(PostgresInstance instance, String reason) throws InterruptedException {
        Installed now = installed;
        StartRecord last = record;
        if (now == null || last == null || restorable(now.written(), last).isEmpty()) {
            return false;
        }
        Set<String> untried = restorable(now.written(), last);
        Set<String> reloadable = reloadable(instance);
        List<Predicate<String>> stages =
                List.of(
                        name -> ServerConfig.isParameter(name) && !reloadable.contains(name),
                        ServerConfig::isParameter,
                        _ -> true);
        Predicate<String> stage =
                stages.stream().filter(s -> untried.stream().anyMatch(s)).findFirst().orElseThrow();
        Set<String> settings = now.accepted().changesFrom(now.written());
        untried.stream().filter(stage).forEach(settings::add);
        LOG.log(
                System.Logger.Level.WARNING,
                "Starting again with the previous values of {0}, because {1}",
                ServerConfig.paths(settings),
                reason);
        use(new StartRecord.Fallback(now.accepted(), settings, reason));
        return true;
    }

    /// Replaces the fallback for the next start.
    synchronized void use(StartRecord.@Nullable Fallback fallback) {
        StartRecord now = record;
        record = now == null ? null : new StartRecord(now.started(), fallback);
    }

    private static Set<String> restorable(ServerConfig config, StartRecord last) {
        Set<String> changes = new TreeSet<>(config.changesFrom(last.started()));
        changes.remove(NEVER_RESTORED);
        return changes;
    }

    /// The list lacks the parameters of libraries, and is empty if `postgres` cannot be run.
    private static Set<String> reloadable(PostgresInstance instance) throws InterruptedException {
        return instance.runner
                .run(
                        Command.of(instance.binaries.path("postgres"), "--describe-config"),
                        Binaries.QUICK)
                .out()
                .lines()
                .map(line -> line.split("\t", -1))
                .filter(columns -> columns.length > 1 && !columns[1].equals("postmaster"))
                .map(columns -> columns[0].toLowerCase(Locale.ROOT))
                .collect(Collectors.toSet());
    }
}
