package io.tamada.pg.config.trial;

import io.tamada.ha.model.PendingRestart;
import io.tamada.pg.instance.PostgresInstance;
import io.tamada.pg.server.StartRecord;
import io.tamada.pg.settings.RecoverySettings;
import io.tamada.pg.settings.ServerConfig;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Remembers the configuration that is installed and the one that was last in effect, and restores
/// [some parameters][Restorable] of the latter if they prevent a start.
public final class LastGood {

    /// @param accepted before the fallback was applied
    private record Installed(ServerConfig accepted, ServerConfig written) {}

    private volatile @Nullable Installed installed;

    private @Nullable ServerConfig launched;

    /// Its fallback is on disk only after the server has started with it.
    private volatile @Nullable StartRecord record;

    /// What a stored fallback holds back although it must not, as 0.2.0 did. The files still have
    /// it.
    private StartRecord.@Nullable Fallback lifted;

    private @Nullable StartRecord record(PostgresInstance instance) throws InterruptedException {
        if (record == null) {
            StartRecord stored = StartRecord.read(instance.data, instance.settings.name);
            StartRecord.Fallback wide = stored == null ? null : stored.fallback();
            if (stored != null && wide != null) {
                Set<String> allowed = Restorable.among(wide.settings(), instance);
                lifted = wide.only(name -> !allowed.contains(name));
                stored = new StartRecord(stored.started(), wide.only(allowed::contains));
            }
            record = stored;
        }
        return record;
    }

    /// Returns what stays in force instead of a rejected change. Returns null if this member's
    /// server has never run, because the files are then those of `initdb` or of another member.
    public synchronized @Nullable ServerConfig inForce(PostgresInstance instance)
            throws InterruptedException {
        if (record(instance) == null && instance.postmaster.find() == null) {
            return null;
        }
        Installed now = installed;
        if (now != null) {
            return now.written();
        }
        ServerConfig files = instance.files.readConfig();
        return lifted == null ? files : files.with(lifted.settings(), lifted.failed());
    }

    public StartRecord.@Nullable Fallback fallback() {
        StartRecord now = record;
        return now == null ? null : now.fallback();
    }

    /// Returns the configuration to write.
    public synchronized ServerConfig install(PostgresInstance instance, ServerConfig accepted)
            throws InterruptedException {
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
    public synchronized void launches() {
        Installed now = installed;
        launched = now == null ? null : now.written();
    }

    /// The server that was last launched accepts connections.
    public synchronized void started(PostgresInstance instance) {
        if (launched != null) {
            save(instance, new StartRecord(launched, fallback()));
        }
    }

    /// Records what the running server has in effect, whoever has started it.
    public synchronized void running(PostgresInstance instance, PendingRestart pending) {
        Installed now = installed;
        if (now != null) {
            Map<String, String> running = new HashMap<>();
            pending.reasons().forEach((name, change) -> running.put(name, change.oldValue()));
            running.keySet().removeAll(RecoverySettings.NAMES);
            running.keySet().removeAll(now.accepted().changesFrom(now.written()));
            save(instance, new StartRecord(now.written().with(running), fallback()));
        }
    }

    private void save(PostgresInstance instance, StartRecord next) {
        record = next;
        next.write(instance.data, instance.settings.name);
    }

    /// Returns the fallback for the start that has just failed; null if it had no new value that
    /// may be restored.
    public StartRecord.@Nullable Fallback proposal(PostgresInstance instance, String reason)
            throws InterruptedException {
        Installed now = installed;
        StartRecord last = record;
        if (now == null || last == null) {
            return null;
        }
        Set<String> untried = Restorable.among(now.written().changesFrom(last.started()), instance);
        Set<String> settings = now.accepted().changesFrom(now.written());
        return settings.addAll(untried)
                ? new StartRecord.Fallback(now.accepted(), settings, reason)
                : null;
    }

    /// Replaces the fallback for the next start.
    public synchronized void use(StartRecord.@Nullable Fallback fallback) {
        StartRecord now = record;
        record = now == null ? null : new StartRecord(now.started(), fallback);
    }
}
