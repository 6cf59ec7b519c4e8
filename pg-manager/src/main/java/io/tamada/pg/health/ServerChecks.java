package io.tamada.pg.health;

import io.tamada.ha.model.Alarm.Severity;
import io.tamada.ha.model.Finding;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.internal.Errors;
import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.TimeSource;
import io.tamada.operations.protocol.MemberObservations;
import io.tamada.pg.config.file.ConfigFiles;
import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.login.Logins;
import io.tamada.pg.os.Background;
import io.tamada.pg.os.Job;
import io.tamada.pg.os.JobKind;
import io.tamada.pg.settings.ServerSettings;
import io.tamada.pg.sql.PersistentSession;
import io.tamada.pg.sql.Sql;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The list of the checks of a running server. The agent runs them in the background on one
/// schedule, and the doctor runs them [once][#once]. Thread-safe.
public final class ServerChecks {

    /// The delay before checks run after a change, which keeps the session free during a promotion.
    /// It is also the interval of a check whose finding may be transient.
    private static final Duration SOON = Duration.ofSeconds(2);

    /// How long a transient finding must last before it is reported. This is enough for standbys to
    /// connect after a start or a promotion.
    private static final Duration GRACE = Duration.ofSeconds(15);

    /// How long a check must keep failing before that is reported. One failure is expected when the
    /// server stops or is busy during a check.
    private static final Duration FAILURE_GRACE = JobKind.SERVER_CHECKS.interval().multipliedBy(3);

    /// Returns all checks, those for causes before those for their consequences.
    private static List<ServerCheck> list(Supplier<List<Path>> editedFiles) {
        return Stream.<ServerCheck>concat(
                        Stream.of(ServerCondition.values()),
                        Stream.of(
                                new EditedFilesCheck(editedFiles),
                                new ReadOnlyCheck(),
                                new ServerCertificateCheck(),
                                new TrustRulesCheck(),
                                new LocaleCheck(),
                                new SynchronousCommitCheck(),
                                new ServerFactsCheck()))
                .toList();
    }

    /// What one run of all checks has found.
    public record Report(List<Finding> findings, MemberObservations observations) {}

    /// A result applies only while this stays the same. The settings are replaced whenever a
    /// configuration is applied.
    private record Subject(ServerSettings settings, boolean primary, boolean waitsForStandbys) {}

    /// @param error why the check could not complete; null if it has
    private record Result(List<Finding> findings, @Nullable String error) {

        static Result of(ServerCheck check, CheckedServer server) throws InterruptedException {
            try {
                return new Result(check.run(server), null);
            } catch (SQLException e) {
                return new Result(List.of(), Sql.problem(e));
            } catch (IOException | GeneralSecurityException e) {
                return new Result(List.of(), Errors.text(e));
            }
        }
    }

    /// One check with its schedule and its last result.
    private final class Entry {
        private final ServerCheck check;
        private Deadline due = Deadline.after(time, SOON);

        /// The current findings, each with the time from which it is reported.
        private Map<Finding, Deadline> findings = Map.of();

        private boolean completed;
        private @Nullable String error;
        private Deadline errorReported = due;

        Entry(ServerCheck check) {
            this.check = check;
        }

        /// A check that could not complete keeps its findings.
        void record(Result result) {
            if (error == null) {
                errorReported = Deadline.after(time, FAILURE_GRACE);
            }
            error = result.error();
            completed = error == null;
            if (!completed) {
                return;
            }
            Deadline reported =
                    Deadline.after(time, check.mayBeTransient() ? GRACE : Duration.ZERO);
            Map<Finding, Deadline> before = findings;
            findings = new LinkedHashMap<>();
            result.findings()
                    .forEach(each -> findings.put(each, before.getOrDefault(each, reported)));
            if (check.mayBeTransient() && !findings.isEmpty()) {
                due = due.within(SOON);
            }
        }
    }

    private final TimeSource time;
    private final Job quickJob;
    private final Job slowJob;
    private final Supplier<ServerSettings> settings;
    private final ConfigFiles files;
    private final Logins logins;
    private final PersistentSession sql;
    private final Supplier<List<Path>> editedFiles;
    private final StalledStandbys stalls = new StalledStandbys();

    /// Empty while no server runs.
    private List<Entry> entries = List.of();

    private @Nullable Instant started;
    private @Nullable Subject subject;

    /// The server that answered the last probe; null if none did.
    private LocalPostgres.@Nullable Server answered;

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
        quickJob = background.job(JobKind.SERVER_CHECKS);
        slowJob = background.job(JobKind.SLOW_SERVER_CHECKS);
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
                        0,
                        now);
        List<Finding> findings = new ArrayList<>();
        Map<String, String> errors = new LinkedHashMap<>();
        MemberObservations.Builder observations = MemberObservations.builder();
        for (ServerCheck check : list(List::of)) {
            Result result = Result.of(check, server);
            // A single run cannot show whether a transient condition lasts.
            result.findings()
                    .forEach(found ->
                            findings.add(
                                    found.isCritical() && check.mayBeTransient()
                                            ? found.as(Severity.WARNING)
                                            : found));
            if (result.error() != null) {
                errors.put(check.id(), result.error());
            }
            check.addTo(observations);
        }
        findings.addAll(failures(errors));
        return new Report(findings, observations.build());
    }

    /// Records the result of a probe.
    public synchronized void update(LocalPostgres seen) {
        stalled = stalls.update(seen, time.nanos());
        LocalPostgres.Server server = seen.running();
        answered = server;
        if (server == null) {
            if (!(seen instanceof LocalPostgres.Unresponsive)) {
                started = null;
                entries = List.of();
            }
            return;
        }
        if (!server.postmasterStart().equals(started)) {
            started = server.postmasterStart();
            entries = list(editedFiles).stream().map(Entry::new).toList();
        }
        Subject now =
                new Subject(
                        settings.get(),
                        seen instanceof LocalPostgres.Primary,
                        seen instanceof LocalPostgres.Primary primary
                                && !primary.synchronousStandbyNames().isEmpty());
        if (!now.equals(subject)) {
            subject = now;
            entries.forEach(entry -> entry.due = Deadline.after(time, SOON));
        }
    }

    /// Starts the checks that are due. Returns immediately.
    public synchronized void maintain() {
        if (answered != null && subject != null) {
            start(quickJob, false, subject, answered.version());
            start(slowJob, true, subject, answered.version());
        }
    }

    /// Makes all checks due soon, because the server has reloaded its configuration.
    public synchronized void reloaded() {
        reloads++;
        entries.forEach(entry -> entry.due = entry.due.within(SOON));
    }

    private void start(Job job, boolean slow, Subject checked, int version) {
        List<Entry> due =
                entries.stream()
                        .filter(entry -> entry.check.isSlow() == slow && entry.due.hasPassed())
                        .toList();
        if (due.isEmpty() || !job.isDue()) {
            return;
        }
        Deadline next =
                Deadline.after(
                        time,
                        (slow ? JobKind.SLOW_SERVER_CHECKS : JobKind.SERVER_CHECKS).interval());
        due.forEach(entry -> entry.due = next);
        CheckedServer server =
                new CheckedServer(
                        checked.settings(),
                        files,
                        logins,
                        sql,
                        version,
                        checked.primary(),
                        checked.waitsForStandbys(),
                        reloads,
                        time.wall());
        job.poll(
                Duration.ZERO,
                () -> {
                    Map<Entry, Result> results = new HashMap<>();
                    for (Entry entry : due) {
                        results.put(entry, Result.of(entry.check, server));
                    }
                    record(checked, results);
                });
    }

    private synchronized void record(Subject checked, Map<Entry, Result> results) {
        if (checked.equals(subject)) {
            results.forEach(Entry::record);
        }
    }

    /// Returns which checks completed last time, and their results.
    ///
    /// @param noDefaults whether the last probe found no default that weakens `synchronous_commit`.
    ///   That result is then published even before the check for it has run
    public synchronized MemberObservations observations(boolean noDefaults) {
        MemberObservations.Builder all = MemberObservations.builder();
        all.stalledStandbys = stalled;
        Set<String> completed = new LinkedHashSet<>();
        for (Entry entry : entries) {
            entry.check.addTo(all);
            if (entry.completed) {
                completed.add(entry.check.id());
            }
        }
        if (noDefaults && all.asynchronousCommit == null) {
            completed.add(MemberObservations.COMMIT_CHECK);
            all.asynchronousCommit = List.of();
        }
        all.checked = List.copyOf(completed);
        return all.build();
    }

    /// Whether the standby was last seen with a `recovery_min_apply_delay`.
    public boolean delaysReplay() {
        return observations(false).applyDelay() != null;
    }

    public synchronized List<Finding> findings() {
        List<Finding> all = new ArrayList<>();
        Map<String, String> errors = new LinkedHashMap<>();
        for (Entry entry : entries) {
            entry.findings.forEach((finding, reported) -> {
                if (reported.hasPassed()) {
                    all.add(finding);
                }
            });
            if (entry.error != null && entry.errorReported.hasPassed()) {
                errors.put(entry.check.id(), entry.error);
            }
        }
        all.addAll(failures(errors));
        return all;
    }

    /// @param errors by the name of the check
    private static List<Finding> failures(Map<String, String> errors) {
        return errors.isEmpty()
                ? List.of()
                : List.of(
                        Background.CHECK_FAILED.finding(
                                "could not check the server for %s: %s"
                                        .formatted(
                                                String.join(", ", errors.keySet()),
                                                errors.values().iterator().next()),
                                "see the PostgreSQL log; until the check works again, these alarms cannot be raised"));
    }
}
