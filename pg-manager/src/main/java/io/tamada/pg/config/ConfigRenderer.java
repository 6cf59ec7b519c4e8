package io.tamada.pg.config;

import io.tamada.ha.model.ClusterSettings;
import io.tamada.ha.model.MemberRole;
import io.tamada.ha.model.PendingRestart;
import io.tamada.pg.archive.Archive;
import io.tamada.pg.config.trial.ConfigTrialResult;
import io.tamada.pg.config.trial.Trials;
import io.tamada.pg.format.ControlFile;
import io.tamada.pg.server.OrderedSettings;
import io.tamada.pg.server.PgInstance;
import io.tamada.pg.settings.Parameters;
import io.tamada.pg.settings.RecoverySettings;
import io.tamada.pg.settings.ServerConfig;
import io.tamada.pg.settings.ServerSettings;
import io.tamada.pg.sql.PgVersion;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Builds the [RenderedConfig] from the user's settings and the policy's orders. Never waits for a
/// trial.
final class ConfigRenderer {

    private static final Duration CONTROL_WAIT = Duration.ofSeconds(1);

    private final PgInstance instance;
    private final OrderedSettings ordered;
    private final Trials trials;
    private final LastGoodConfig lastGood;
    private final SynchronousNamesSetting sync;
    private final ConfigReport report;

    /// The version of the running server; unknown until it has responded to a probe.
    private volatile PgVersion running = PgVersion.UNKNOWN;

    ConfigRenderer(
            PgInstance instance,
            OrderedSettings ordered,
            Trials trials,
            LastGoodConfig lastGood,
            SynchronousNamesSetting sync,
            ConfigReport report) {
        this.instance = instance;
        this.ordered = ordered;
        this.trials = trials;
        this.lastGood = lastGood;
        this.sync = sync;
        this.report = report;
    }

    /// Records the running server's version. A server keeps its minor release until it restarts,
    /// even if newer binaries are installed.
    ///
    /// @param version unknown before a start
    void setRunningVersion(PgVersion version) {
        running = version;
    }

    RenderedConfig render(MemberRole role, boolean standby)
            throws IOException, InterruptedException {
        return render(role, standby, standby ? instance.control().recent(CONTROL_WAIT) : null);
    }

    /// @param control the control file of a server in recovery, whose limits must be at least those
    ///   of the server that wrote the WAL
    RenderedConfig render(
            MemberRole role, boolean standby, ControlFile.@Nullable ControlFileContent control)
            throws IOException, InterruptedException {
        ServerSettings settings = instance.settings();
        ClusterSettings cluster = ordered.cluster();
        PgVersion seen = running;
        PgVersion installed = instance.programs().version();
        PgVersion version = seen.major() == installed.major() ? seen : installed;
        ConfigTrialResult verdict = trials.verdict(role);
        ConfigPlan.Selection choice =
                verdict == null
                        ? ConfigPlan.beforeTrial(trials.untried(cluster, role), lastGood.inForce())
                        : lastGood.install(verdict);
        // A standby removes old segments whether or not they are archived.
        boolean keepsWal = standby && Archive.needsWal(instance.data(), settings.name);
        ServerConfig config =
                keepsWal
                        ? choice.config().with(Archive.keepAllWalSetting(version))
                        : choice.config();
        Parameters parameters =
                new Parameters(config.parameters(), PendingRestart.NONE, List.of())
                        .withRuntimeInputs(
                                new Parameters.RuntimeInputs(
                                        version,
                                        role,
                                        sync.wanted(standby),
                                        ordered.current().feedbackNeeded(),
                                        control == null ? null : control.values()));
        report.setRecoveryProblems(
                standby ? RecoverySettings.problems(settings, cluster) : List.of());
        return new RenderedConfig(
                settings,
                version,
                choice,
                SynchronizedStandbySlots.managed(
                        parameters,
                        name -> instance.files().inherited(config.customConf(), name),
                        cluster,
                        version,
                        ordered.slotsBehind(),
                        standby ? settings.name : null),
                keepsWal);
    }
}
