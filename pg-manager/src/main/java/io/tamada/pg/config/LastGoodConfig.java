package io.tamada.pg.config;

import io.tamada.ha.model.PendingRestart;
import io.tamada.pg.config.ConfigPlan.Selection;
import io.tamada.pg.config.trial.ConfigTrialResult;
import io.tamada.pg.server.PgInstance;
import io.tamada.pg.server.StartRecord;
import io.tamada.pg.server.StartRecord.Fallback;
import io.tamada.pg.settings.ServerConfig;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Remembers the installed configuration and the last one that was in effect, as input for
/// [ConfigPlan]. No other class writes the [StartRecord].
final class LastGoodConfig {

    /// The installed configuration; null until settings with a trial result have been installed.
    private volatile @Nullable Selection installed;

    private @Nullable ServerConfig launched;

    /// The current start record. Its fallback is saved to disk only after the server has started
    /// with it.
    private volatile @Nullable StartRecord record;

    /// The part of a stored fallback that covers settings which must not be restored. Release 0.2.0
    /// stored such fallbacks, and the files still have their old values.
    private @Nullable Fallback unrestorable;

    private final PgInstance instance;

    LastGoodConfig(PgInstance instance) {
        this.instance = instance;
    }

    /// Returns null if this member's server has never run.
    synchronized @Nullable StartRecord record() throws InterruptedException {
        if (record == null) {
            StartRecord stored = StartRecord.read(instance.data(), instance.settings().name);
            Fallback storedFallback = stored == null ? null : stored.fallback();
            if (stored != null && storedFallback != null) {
                Set<String> startupOnly = instance.programs().startupParameters();
                Predicate<String> allowed = name -> ConfigPlan.isRestorable(name, startupOnly);
                unrestorable = storedFallback.only(allowed.negate());
                stored = new StartRecord(stored.started(), storedFallback.only(allowed));
            }
            record = stored;
        }
        return record;
    }

    /// Returns the configuration whose values are kept when a change is rejected. Returns null if
    /// this member's server has never run, because the files then come from `initdb` or from
    /// another member.
    synchronized @Nullable ServerConfig inForce() throws InterruptedException {
        if (record() == null && instance.postmaster().find() == null) {
            return null;
        }
        Selection now = installed;
        if (now != null) {
            return now.config();
        }
        ServerConfig written = instance.files().readConfig();
        return unrestorable == null
                ? written
                : written.with(unrestorable.settings(), unrestorable.failed());
    }

    @Nullable Selection installed() {
        return installed;
    }

    @Nullable Fallback fallback() {
        StartRecord now = record;
        return now == null ? null : now.fallback();
    }

    /// Returns the configuration to write after this trial result, and records it as installed.
    synchronized Selection install(ConfigTrialResult verdict) throws InterruptedException {
        StartRecord last = record();
        Selection write = ConfigPlan.afterTrial(verdict.wanted(), verdict.accepted(), last);
        if (last != null && last.fallback() != null && write.fallback() == null) {
            save(new StartRecord(last.started(), null));
        }
        installed = write;
        return write;
    }

    /// Records that a server is being started with the installed configuration.
    synchronized void recordLaunch() {
        Selection now = installed;
        launched = now == null ? null : now.config();
    }

    /// Saves the configuration of the last start, because that server now accepts connections.
    synchronized void recordStarted() {
        if (launched != null) {
            save(new StartRecord(launched, fallback()));
        }
    }

    /// Saves the configuration in effect on the running server, even if this agent did not start
    /// it.
    synchronized void recordRunning(PendingRestart pending) {
        Selection now = installed;
        if (now != null) {
            save(new StartRecord(ConfigPlan.inEffect(now, pending), fallback()));
        }
    }

    private void save(StartRecord next) {
        record = next;
        next.write(instance.data(), instance.settings().name);
    }

    /// Replaces the fallback for the next start.
    synchronized void setFallback(@Nullable Fallback fallback) {
        StartRecord now = record;
        record = now == null ? null : new StartRecord(now.started(), fallback);
    }
}
