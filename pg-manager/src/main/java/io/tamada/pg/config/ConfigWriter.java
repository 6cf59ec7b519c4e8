package io.tamada.pg.config;

import io.tamada.ha.time.Deadline;
import io.tamada.pg.config.file.AutoConf;
import io.tamada.pg.config.file.ConfigFileWriter;
import io.tamada.pg.os.Signal;
import io.tamada.pg.os.Wait;
import io.tamada.pg.server.ConfigFileState;
import io.tamada.pg.server.PgInstance;
import io.tamada.pg.settings.Parameters;
import io.tamada.pg.settings.RecoverySettings;
import io.tamada.pg.settings.RoleVariants;
import io.tamada.pg.settings.ServerConfig;
import io.tamada.pg.settings.ServerSettings;
import io.tamada.pg.sql.PersistentSession;
import io.tamada.pg.sql.PgVersion;
import io.tamada.pg.sql.Pgpass;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// Writes the server's configuration files, and reloads them.
final class ConfigWriter {

    private static final Duration POLL = Duration.ofMillis(5);

    private static final System.Logger LOG = System.getLogger(Configuration.class.getName());

    /// Held from the time a configuration is rendered until the server has been given it.
    final ReentrantLock lock = new ReentrantLock();

    private volatile @Nullable RenderedConfig written;
    private volatile String passwords = "";
    private volatile InstalledFiles installed = InstalledFiles.NONE;

    private final PgInstance instance;
    private final ConfigFileWriter fileWriter;
    private final PersistentSession sql;
    private final ConfigFileState state;

    ConfigWriter(PgInstance instance, PersistentSession sql, ConfigFileState state) {
        this.instance = instance;
        fileWriter = new ConfigFileWriter(instance.files());
        this.sql = sql;
        this.state = state;
    }

    /// Returns the configuration that was last written; null before the first write.
    @Nullable RenderedConfig written() {
        return written;
    }

    List<Path> editedFiles() {
        return installed.edited();
    }

    /// @param recovery null for a primary
    void write(RenderedConfig rendered, @Nullable RecoverySettings recovery) throws IOException {
        ServerSettings settings = rendered.settings();
        Parameters parameters = rendered.parameters();
        ServerConfig config = rendered.choice().config();
        if (recovery != null && !recovery.passfile().isEmpty()) {
            if (settings.commonPgpass != null) {
                // Users' scripts may read it, and so may a server that was started by Patroni.
                Pgpass.updateCopy(settings.commonPgpass, settings.pgpass, recovery.passfile());
            }
            Pgpass.write(settings.pgpass, recovery.passfile());
            passwords = recovery.passfile();
        } else if (settings.replication.password() != null) {
            Pgpass.reserve(settings.pgpass);
        }
        if (recovery != null) {
            removeSyncOverride();
        }
        markForReload(
                fileWriter.writeConf(
                        parameters, config.customConf(), recovery, rendered.version()));
        state.recordPrimaryConninfo(
                recovery == null ? null : recovery.parameters().get("primary_conninfo"));
        markForReload(fileWriter.writeHba(config.hba(), parameters));
        markForReload(fileWriter.writeIdent(config.ident(), parameters));
        writeHosts(rendered);
        written = rendered;
        List<Path> own = new ArrayList<>(List.of(instance.files().conf()));
        if (config.hba() != null) {
            own.add(instance.files().hba());
        }
        if (config.ident() != null) {
            own.add(instance.files().ident());
        }
        if (config.hosts() != null) {
            own.add(instance.files().hosts());
        }
        installed = InstalledFiles.of(own);
    }

    /// Writes `pg_hosts.conf`. Before PostgreSQL 19, `postgresql.pg_hosts` only causes a warning,
    /// because it may have been set for a planned upgrade.
    private void writeHosts(RenderedConfig rendered) throws IOException {
        RenderedConfig before = written;
        if (ServerConfig.hasHostsFile(rendered.version())) {
            markForReload(
                    fileWriter.writeHosts(
                            rendered.choice().config().hosts(), rendered.parameters()));
        } else if (hasHostsSetting(rendered) && (before == null || !hasHostsSetting(before))) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "postgresql.pg_hosts is ignored, because it needs PostgreSQL 19 or later");
        }
    }

    private static boolean hasHostsSetting(RenderedConfig rendered) {
        RoleVariants<List<String>> hosts = rendered.settings().hosts;
        return !hosts.byRole().isEmpty() || (hosts.base() != null && !hosts.base().isEmpty());
    }

    /// Creates or removes the signal files or `recovery.conf`. For a server in recovery, it also
    /// removes the recovery settings from `postgresql.auto.conf`.
    ///
    /// @param recovery null for a primary
    void writeRecoverySignals(
            @Nullable RecoverySettings recovery, boolean standby, PgVersion version)
            throws IOException {
        markForReload(
                recovery != null && new AutoConf(instance.data()).setsAny(RecoverySettings.NAMES));
        fileWriter.writeRecoveryMarks(recovery, standby, version);
    }

    void markStandby(PgVersion version) throws IOException {
        fileWriter.markStandby(version);
    }

    /// Writes the password file again if it has been deleted. The WAL receiver reads it only when
    /// it connects, so a cleaner of temporary files may consider it unused.
    void restorePasswordFile() {
        RenderedConfig rendered = written;
        if (rendered == null || passwords.isEmpty() || instance.postmaster().process() == null) {
            return;
        }
        Path file = rendered.settings().pgpass;
        if (!Files.notExists(file) || !lock.tryLock()) {
            return;
        }
        try {
            Pgpass.write(file, passwords);
            LOG.log(System.Logger.Level.WARNING, "Restored the deleted password file {0}", file);
        } catch (IOException _) {
            // The requested rewrite reports the failure.
            state.requestRewrite();
        } finally {
            lock.unlock();
        }
    }

    /// In synchronous mode, removes `synchronous_standby_names` from `postgresql.auto.conf`.
    ///
    /// If that override is in effect on a primary, it is removed only on the policy's order. The
    /// policy must see it first, because the standbys in `/sync` may lack transactions committed
    /// under it.
    void removeSyncOverride() throws IOException {
        if (instance.clusterSettings().replication().isSynchronous()) {
            markForReload(new AutoConf(instance.data()).remove(SynchronousNamesSetting.NAME));
        }
    }

    /// Saves copies of the configuration files in the data directory, so that a clone includes
    /// them.
    void saveBackups() {
        try {
            fileWriter.saveBackups();
        } catch (IOException e) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "Could not back up the configuration files: {0}",
                    e.toString());
        }
    }

    /// Records that a reload is needed. The flag stays set until the server has been signalled.
    private void markForReload(boolean changed) {
        if (changed) {
            state.requestReload();
        }
    }

    /// Reloads the configuration and waits for the reload, up to the deadline. The signal is sent
    /// even if the server cannot be queried, because the new files may restore the agent's access.
    void reload(Deadline by) throws SQLException, InterruptedException {
        String query = "SELECT pg_conf_load_time()::text";
        String before;
        try {
            before = sql.one(query);
        } finally {
            signalReload();
        }
        boolean _ =
                Wait.until(
                        by.within(Configuration.RELOAD_WAIT),
                        POLL,
                        () -> !Objects.equals(before, sql.one(query)));
    }

    void signalReload() {
        state.reloadBegins();
        if (!instance.postmaster().signal(Signal.HUP)) {
            state.requestReload();
        }
    }
}
