package io.tamada.pg.health;

import io.tamada.ha.model.Alarm.Severity;
import io.tamada.ha.model.ClusterSettings;
import io.tamada.ha.model.Finding;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.TimelineHistory;
import io.tamada.ha.time.TimeSource;
import io.tamada.operations.protocol.MemberObservations;
import io.tamada.pg.config.file.ConfigFiles;
import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.login.Logins;
import io.tamada.pg.os.Background;
import io.tamada.pg.settings.ServerSettings;
import io.tamada.pg.sql.PersistentSession;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The list of the checks of a running server. The agent runs them on a [CheckSchedule], and the
/// doctor runs them [once][#once]. Thread-safe.
public final class ServerChecks implements AutoCloseable {

    /// The delay before checks run after a change, which keeps the session free during a promotion.
    private static final Duration SOON = Duration.ofSeconds(2);

    /// Returns the checks of every server, those for causes before those for their consequences.
    private static List<Check<CheckedServer>> list(Supplier<List<Path>> editedFiles) {
        List<Check<CheckedServer>> all = new ArrayList<>(List.of(ServerCondition.values()));
        all.add(new EditedFilesCheck(editedFiles));
        all.add(new ReadOnlyCheck());
        all.add(new ServerCertificateCheck());
        all.add(new TrustRulesCheck());
        all.add(new LocaleCheck());
        all.add(new SynchronousCommitCheck());
        all.add(new ServerFactsCheck());
        return all;
    }

    /// Adds the checks of the archive that apply to this server. Each needs several runs or the
    /// state of the cluster, so the doctor leaves them to the agent.
    private List<Check<CheckedServer>> list(
            LocalPostgres seen, ClusterSettings cluster, @Nullable TimelineHistory history) {
        List<Check<CheckedServer>> all = list(editedFiles);
        ArchiveGapCheck.of(seen, settings.get(), cluster, history).ifPresent(all::add);
        ArchiveStallCheck.of(seen).ifPresent(all::add);
        ArchiveAccessCheck.of(seen, settings.get(), cluster, lastArchivedWal).ifPresent(all::add);
        return all;
    }

    /// What one run of all checks has found.
    public record Report(List<Finding> findings, MemberObservations observations) {}

    private final CheckSchedule<CheckedServer> schedule;
    private final TimeSource time;
    private final Supplier<ServerSettings> settings;
    private final ConfigFiles files;
    private final Logins logins;
    private final PersistentSession sql;
    private final Supplier<List<Path>> editedFiles;
    private final StalledStandbys stalls = new StalledStandbys();
    private Supplier<Optional<String>> lastArchivedWal = Optional::empty;
    private @Nullable Instant started;

    /// The server that answered the last probe; null if none did.
    private @Nullable CheckedServer answered;

    private int reloads;
    private List<String> stalled = List.of();

    public ServerChecks(
            Background background,
            Supplier<ServerSettings> settings,
            ConfigFiles files,
            Logins logins,
            PersistentSession sql,
            Supplier<List<Path>> editedFiles) {
        this.settings = settings;
        this.files = files;
        this.logins = logins;
        this.sql = sql;
        this.editedFiles = editedFiles;
        time = background.time();
        schedule = new CheckSchedule<>(background, SOON);
    }

    /// Runs every check now, on the server that these settings describe.
    public static Report once(ServerSettings settings, PersistentSession sql, Instant now)
            throws SQLException, InterruptedException {
        boolean primary = "f".equals(sql.one("SELECT pg_is_in_recovery()"));
        CheckedServer server =
                new CheckedServer(
                        settings,
                        new ConfigFiles(() -> settings, new DataDirectory(settings.dataDir)),
                        Logins.of(settings),
                        sql,
                        Integer.parseInt(String.valueOf(sql.one("SHOW server_version_num"))),
                        primary,
                        primary && !"".equals(sql.one("SHOW synchronous_standby_names")),
                        false,
                        0,
                        now);
        List<Finding> findings = new ArrayList<>();
        Map<String, String> errors = new LinkedHashMap<>();
        MemberObservations.Builder observations = MemberObservations.builder();
        for (Check<CheckedServer> check : list(List::of)) {
            CheckSchedule.Result result = CheckSchedule.Result.of(check, server);
            for (Finding found : result.findings()) {
                // A single run cannot show whether a transient condition lasts.
                boolean unconfirmed = found.isCritical() && check.mayBeTransient();
                findings.add(unconfirmed ? found.as(Severity.WARNING) : found);
            }
            if (result.error() != null) {
                errors.put(check.id(), result.error());
            }
            check.addTo(observations);
        }
        findings.addAll(CheckSchedule.failures(errors));
        return new Report(findings, observations.build());
    }

    /// Sets the source of the last segment that the leader has archived, which a standby tries to
    /// fetch. Call it before the first [#update].
    public synchronized void useLastArchivedWal(Supplier<Optional<String>> segment) {
        lastArchivedWal = segment;
    }

    /// Records the result of a probe.
    ///
    /// @param history the history of the server's timeline; null if it is unknown
    public synchronized void update(
            LocalPostgres seen, ClusterSettings cluster, @Nullable TimelineHistory history) {
        stalled = stalls.update(seen, time.nanos());
        answered = null;
        if (seen instanceof LocalPostgres.Unresponsive) {
            return;
        }
        LocalPostgres.Server server = seen.running();
        if (server == null || !server.postmasterStart().equals(started)) {
            schedule.update(List.of(), "");
        }
        if (server != null) {
            started = server.postmasterStart();
            CheckedServer now =
                    new CheckedServer(
                            settings.get(),
                            files,
                            logins,
                            sql,
                            server.version(),
                            seen instanceof LocalPostgres.Primary,
                            seen instanceof LocalPostgres.Primary primary
                                    && !primary.synchronousStandbyNames().isEmpty(),
                            seen instanceof LocalPostgres.Standby standby && standby.isStreaming(),
                            reloads,
                            time.wall());
            answered = now;
            // The settings are replaced whenever a configuration is applied.
            schedule.update(
                    list(seen, cluster, history),
                    List.of(now.settings(), now.isPrimary(), now.waitsForStandbys()));
        }
    }

    /// Starts the checks that are due. Returns immediately.
    public synchronized void maintain() {
        if (answered != null) {
            schedule.start(answered);
        }
    }

    /// Makes the checks due soon, because the server has reloaded its configuration.
    public synchronized void reloaded() {
        reloads++;
        schedule.runSoon();
    }

    /// Returns which checks completed last time, and their results.
    ///
    /// @param noDefaults whether the last probe found no default that weakens `synchronous_commit`.
    ///   That result is then published even before the check for it has run
    public synchronized MemberObservations observations(boolean noDefaults) {
        MemberObservations.Builder all = MemberObservations.builder();
        all.stalledStandbys = stalled;
        schedule.addTo(all);
        if (noDefaults && all.asynchronousCommit == null) {
            all.checked =
                    Stream.concat(all.checked.stream(), Stream.of(MemberObservations.COMMIT_CHECK))
                            .toList();
            all.asynchronousCommit = List.of();
        }
        return all.build();
    }

    /// Whether the standby was last seen with a `recovery_min_apply_delay`.
    public boolean delaysReplay() {
        return observations(false).recoveryMinApplyDelay() != null;
    }

    public List<Finding> findings() {
        return schedule.findings();
    }

    @Override
    public void close() {
        schedule.close();
    }
}
