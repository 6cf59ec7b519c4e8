package io.tamada.pg.config;

import io.tamada.ha.model.ClusterSettings;
import io.tamada.ha.model.MemberRole;
import io.tamada.ha.model.PendingRestart;
import io.tamada.ha.model.Problem;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.time.Deadline;
import io.tamada.pg.archive.Archive;
import io.tamada.pg.format.ControlFile;
import io.tamada.pg.instance.PostgresInstance;
import io.tamada.pg.os.Signal;
import io.tamada.pg.server.ServerRole;
import io.tamada.pg.server.ServerRuntimeState;
import io.tamada.pg.settings.Parameters;
import io.tamada.pg.settings.RecoverySettings;
import io.tamada.pg.settings.ServerConfig;
import io.tamada.pg.sql.Pgpass;
import io.tamada.pg.timeline.TargetTimeline;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Derives the server's files from the settings and the policy's orders, writes them, and has the
/// server reload them.
public final class ConfigWriter {

    private static final Duration CONTROL_WAIT = Duration.ofSeconds(1);
    public static final Duration RELOAD_WAIT = Duration.ofSeconds(1);
    public static final Duration POLL = Duration.ofMillis(5);

    private static final System.Logger LOG = System.getLogger(Configuration.class.getName());

    /// Held from making a plan until the server has it.
    public final ReentrantLock lock = new ReentrantLock();

    private final ServerRuntimeState memory;
    private final ConfigGate gate;
    private final StreamLogin login;
    private volatile List<String> recoveryProblems = List.of();
    private volatile List<Problem> logged = List.of();

    private volatile @Nullable Plan written;
    private volatile boolean keepsWal;
    private volatile String passwords = "";

    private volatile InstalledFiles installed = InstalledFiles.NONE;

    /// The content of the files.
    ///
    /// @param parameters those of the choice, with what the policy has ordered
    public record Plan(ConfigGate.Choice choice, Parameters parameters) {

        Plan withoutHotStandby() {
            return new Plan(choice, parameters.withoutHotStandby());
        }
    }

    ConfigWriter(ServerRuntimeState memory, ConfigGate gate, StreamLogin login) {
        this.login = login;
        this.memory = memory;
        this.gate = gate;
    }

    /// Returns what was last written; null before that.
    @Nullable Plan written() {
        return written;
    }

    /// Whether the last plan keeps all WAL for the archive.
    boolean keepsWal() {
        return keepsWal;
    }

    List<Path> editedFiles() {
        return installed.edited();
    }

    public Plan plan(PostgresInstance instance, MemberRole role, boolean standby)
            throws IOException, InterruptedException {
        return plan(
                instance, role, standby, standby ? instance.control.recent(CONTROL_WAIT) : null);
    }

    Plan plan(
            PostgresInstance instance,
            MemberRole role,
            boolean standby,
            ControlFile.@Nullable Read control)
            throws IOException, InterruptedException {
        ClusterSettings cluster = memory.ordered.cluster();
        ConfigGate.Choice choice = gate.choose(instance, cluster, role);
        // A standby removes old segments whether or not they are archived.
        keepsWal = standby && Archive.needsWal(instance.data, instance.settings.name);
        ServerConfig config =
                keepsWal
                        ? choice.config().with(Archive.retention(instance.programs.version()))
                        : choice.config();
        Parameters parameters =
                new Parameters(config.parameters(), PendingRestart.NONE, List.of())
                        .under(
                                new Parameters.Circumstances(
                                        instance.programs.version(),
                                        role,
                                        SyncSetting.wanted(instance, memory, standby),
                                        memory.ordered.now().feedbackNeeded(),
                                        control == null ? null : control.values()));
        recoveryProblems =
                standby ? RecoverySettings.problems(instance.settings, cluster) : List.of();
        logNewProblems();
        return new Plan(
                choice, StandbySlots.managed(parameters, cluster, instance.programs.version()));
    }

    public MemberRole role(boolean standby) {
        MemberRole role = memory.role.current();
        boolean fits =
                standby
                        ? role == MemberRole.REPLICA || role == MemberRole.STANDBY_LEADER
                        : role.isPrimary();
        return fits ? role : standby ? MemberRole.REPLICA : MemberRole.PRIMARY;
    }

    /// Derives the recovery settings from the known upstream. A server started by an earlier agent
    /// keeps those in its file.
    public RecoverySettings presentRecovery(PostgresInstance instance) throws InterruptedException {
        ServerRole.Source source = memory.role.source();
        if (source != null) {
            return ofRunningStandby(instance, source.upstream(), source.leading());
        }
        Map<String, String> written = new TreeMap<>();
        RecoverySettings.NAMES.forEach(name -> {
            String value =
                    instance.data.version().atLeast(120_000)
                            ? instance.files.writtenByAnyAgent(name)
                            : null;
            if (value != null) {
                written.put(name, value);
            }
        });
        return new RecoverySettings(written, "");
    }

    public RecoverySettings ofRunningStandby(
            PostgresInstance instance, Upstream upstream, boolean leading)
            throws InterruptedException {
        RecoverySettings wanted =
                RecoverySettings.standby(
                        instance.settings,
                        memory.ordered.cluster(),
                        instance.programs.version(),
                        upstream,
                        leading);
        return TargetTimeline.asStarted(
                instance.files, login.usable(instance, upstream, gate.usable(wanted)));
    }

    public void writeAll(PostgresInstance instance, Plan plan, @Nullable RecoverySettings recovery)
            throws IOException, InterruptedException {
        Parameters parameters = plan.parameters();
        if (recovery != null && !recovery.passfile().isEmpty()) {
            Path common = instance.settings.commonPgpass;
            if (common != null) {
                // Users' scripts may read it, and so may a server that was started by Patroni.
                Pgpass.updateCopy(common, instance.settings.pgpass, recovery.passfile());
            }
            Pgpass.write(instance.settings.pgpass, recovery.passfile());
            passwords = recovery.passfile();
        } else if (instance.settings.replication.password() != null) {
            Pgpass.reserve(instance.settings.pgpass);
        }
        if (recovery != null) {
            removeSyncOverride(instance);
        }
        markForReload(
                instance.files.writeConf(
                        parameters,
                        plan.choice().config().customConf(),
                        recovery,
                        instance.programs.version()));
        memory.files.wrote(recovery == null ? null : recovery.parameters().get("primary_conninfo"));
        markForReload(instance.files.writeHba(plan.choice().config().hba(), parameters));
        markForReload(instance.files.writeIdent(plan.choice().config().ident(), parameters));
        written = plan;
        Map<Path, @Nullable List<String>> rules = new HashMap<>();
        rules.put(instance.files.hba(), plan.choice().config().hba());
        rules.put(instance.files.ident(), plan.choice().config().ident());
        rules.values().removeIf(lines -> lines == null || lines.isEmpty());
        installed =
                InstalledFiles.of(
                        Stream.concat(Stream.of(instance.files.conf()), rules.keySet().stream())
                                .toList());
    }

    /// The WAL receiver reads the password file only when it connects, so a cleaner of temporary
    /// files may take it for unused.
    void restorePasswordFile(PostgresInstance instance) {
        Path file = instance.settings.pgpass;
        if (passwords.isEmpty() || !Files.notExists(file) || !lock.tryLock()) {
            return;
        }
        try {
            Pgpass.write(file, passwords);
            LOG.log(System.Logger.Level.WARNING, "Restored the deleted password file {0}", file);
        } catch (IOException _) {
            // That rewrite reports the failure.
            memory.files.requestRewrite();
        } finally {
            lock.unlock();
        }
    }

    /// An override that is in effect on a primary is removed only on the policy's order. The policy
    /// must see it first, because the standbys in `/sync` may lack transactions committed under it.
    public void removeSyncOverride(PostgresInstance instance) throws IOException {
        if (memory.ordered.cluster().replication().isSynchronous()) {
            markForReload(instance.autoConf.remove(SyncSetting.NAME));
        }
    }

    /// Records that a reload is needed. The flag stays set until the server has been signalled.
    public void markForReload(boolean changed) {
        if (changed) {
            memory.files.requestReload();
        }
    }

    /// Reloads the configuration and waits for the reload, up to the deadline. The signal is sent
    /// even if the server cannot be queried, because the new files may restore the agent's access.
    public void reload(PostgresInstance instance, Deadline by)
            throws SQLException, InterruptedException {
        String query = "SELECT pg_conf_load_time()::text";
        String before;
        try {
            before = instance.sql.one(query);
        } finally {
            signalReload(instance);
        }
        Deadline seen = by.within(RELOAD_WAIT);
        while (Objects.equals(before, instance.sql.one(query)) && !seen.hasPassed()) {
            Thread.sleep(POLL);
        }
    }

    public void signalReload(PostgresInstance instance) {
        memory.files.reloadBegins();
        if (!instance.postmaster.signal(Signal.HUP)) {
            memory.files.requestReload();
        }
    }

    void logNewProblems() {
        List<Problem> before = logged;
        logged = settingProblems();
        logged.stream()
                .filter(problem -> !before.contains(problem))
                .forEach(problem -> LOG.log(System.Logger.Level.WARNING, problem.text()));
    }

    List<Problem> settingProblems() {
        return Stream.concat(
                        gate.problems(memory.role.current()).stream(),
                        recoveryProblems.stream().map(ConfigGate::corrected))
                .toList();
    }
}
