package io.tamada.pg.health;

import io.tamada.dcs.peer.MemberObservations;
import io.tamada.ha.model.AlarmCode;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Problem;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.model.internal.Errors;
import io.tamada.ha.model.internal.Values;
import io.tamada.ha.reconcile.Reconciler;
import io.tamada.ha.time.TimeSource;
import io.tamada.pg.config.file.ConfigFiles;
import io.tamada.pg.login.Logins;
import io.tamada.pg.os.Background;
import io.tamada.pg.os.Job;
import io.tamada.pg.settings.ServerSettings;
import io.tamada.pg.sql.KeptSession;
import io.tamada.pg.sql.Sql;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Checks in the background that the running server is in no [ServerCondition], that its
/// certificates and its replication login are valid, and that its files are as the agent wrote
/// them. Only an operator can end a difference, so there is no order to give.
public final class ServerReadBack {

    private static final AlarmCode EDITED =
            AlarmCode.warning("configuration_file_edited", "Configuration file was edited");

    private static final String APPLY_DELAY = "recovery_min_apply_delay";

    /// Long enough for standbys to connect after a start or a promotion.
    private static final Duration GRACE = Duration.ofSeconds(15);

    private static final Duration INTERVAL = Duration.ofSeconds(30);

    /// Also the delay after a change, which keeps the session free during a promotion.
    private static final Duration SHORT_INTERVAL = Duration.ofSeconds(2);

    /// What a check applies to. The settings are replaced whenever a configuration is applied.
    private record Subject(ServerSettings settings, Instant started, boolean primary) {}

    private interface Check {
        void run() throws SQLException, IOException, GeneralSecurityException;
    }

    private final TimeSource time;
    private final Job job;
    private final Supplier<ServerSettings> settings;
    private final ConfigFiles files;
    private final Logins logins;
    private final KeptSession sql;
    private final Map<ServerCondition, Reconciler> conditions =
            new EnumMap<>(ServerCondition.class);
    private final Supplier<List<Path>> editedFiles;
    private final Reconciler edits;
    private final Reconciler refusals;
    private final Reconciler unwritable;
    private final Reconciler failures;
    private final ReplicationLogin login;
    private final ServerCertificates certificates = new ServerCertificates();
    private final ReadOnlyDefaults readOnlyDefaults = new ReadOnlyDefaults();
    private final LocaleWatch locales;
    private final RepairOutlook repairs = new RepairOutlook();
    private final StalledStandbys stalls = new StalledStandbys();
    private @Nullable Subject subject;
    private List<String> stalled = List.of();
    private volatile String accessVersion = "";

    private List<String> observed = List.of();
    private volatile CommitDurability durability = CommitDurability.NONE;
    private volatile boolean waitsForStandbys;
    private volatile List<Problem> expiring = List.of();
    private volatile List<Problem> trusted = List.of();
    private volatile @Nullable PrimaryDuties duties;
    private volatile @Nullable List<String> readOnly;

    /// Empty on a primary, and on a standby that replays at once.
    private volatile String applyDelay = "";

    public ServerReadBack(
            Background background,
            Supplier<ServerSettings> settings,
            ConfigFiles files,
            Logins logins,
            KeptSession sql,
            Supplier<List<Path>> editedFiles) {
        this.settings = settings;
        this.files = files;
        this.logins = logins;
        this.sql = sql;
        time = background.time();
        job = background.job("server-read-back");
        this.editedFiles = editedFiles;
        login = new ReplicationLogin(time);
        locales = new LocaleWatch(background.job("locale-check"), logins);
        unwritable =
                new Reconciler(
                        time,
                        AlarmCode.PRIMARY_READ_ONLY,
                        GRACE,
                        "reset it there and run tamadactl reload CLUSTER; if it is intended, put it into postgresql.parameters instead");
        edits =
                new Reconciler(
                        time,
                        EDITED,
                        GRACE,
                        "put the change into the cluster's configuration, then run tamadactl reload to write the file again");
        refusals =
                new Reconciler(
                        time,
                        AlarmCode.REPLICATION_LOGIN_REFUSED,
                        GRACE,
                        "correct postgresql.authentication.replication, the role or pg_hba before the stream is interrupted");
        // One failure is expected when the server stops or is busy during a check.
        failures =
                new Reconciler(
                        time,
                        Background.CHECK_FAILED,
                        INTERVAL.multipliedBy(3),
                        "see the PostgreSQL log; until then the absence of these alarms means nothing");

        for (ServerCondition condition : ServerCondition.values()) {
            conditions.put(
                    condition, new Reconciler(time, condition.code, GRACE, condition.remedy));
        }
    }

    /// Starts a check if one is due. Returns immediately.
    public synchronized void update(LocalPostgres seen) {
        stalled = stalls.update(seen, time.nanos());
        waitsForStandbys =
                seen instanceof LocalPostgres.Primary primary
                        && !primary.synchronousStandbyNames().isEmpty();
        LocalPostgres.Server server = seen.running();
        if (server == null) {
            if (!(seen instanceof LocalPostgres.Unresponsive)) {
                subject = null;
                observed = List.of();
                expiring = List.of();
                trusted = List.of();
                locales.forget();
                repairs.forget();
                all().forEach(condition -> condition.retainOnly(List.of()));
            }
            return;
        }
        Subject now =
                new Subject(
                        settings.get(),
                        server.postmasterStart(),
                        seen instanceof LocalPostgres.Primary);
        if (!now.equals(subject)) {
            subject = now;
            job.dueIn(SHORT_INTERVAL);
        }
        Upstream upstream =
                seen instanceof LocalPostgres.Standby standby && standby.isStreaming()
                        ? standby.upstream()
                        : null;
        job.poll(INTERVAL, () -> check(now, server.version(), upstream));
    }

    /// Has the next probes check again, because the server has loaded its files.
    public void reloaded() {
        login.retrySoon();
        locales.reloaded();
        job.dueWithin(SHORT_INTERVAL);
    }

    private void check(Subject checked, int version, @Nullable Upstream upstream) {
        Map<String, Check> checks = new LinkedHashMap<>();
        checks.put(
                MemberObservations.COMMIT_CHECK,
                () -> durability = sql.call(server -> CommitDurability.of(server, version)));
        conditions.forEach((condition, found) ->
                checks.put(
                        condition.code.id(),
                        () ->
                                record(
                                        checked,
                                        found,
                                        sql.call(server ->
                                                condition.differences(
                                                        server, version, files.conf())))));
        checks.put(
                AlarmCode.CERTIFICATE_EXPIRED.id(),
                () -> expiring = certificates.check(checked.settings(), sql, logins, time.wall()));
        checks.put(APPLY_DELAY, () -> applyDelay = checked.primary() ? "" : applyDelay(version));
        checks.put("repairs", () -> repairs.check(checked.settings()));
        checks.put("access_version", () -> readAccessVersion());
        checks.put("primary_duties", () -> duties = PrimaryDuties.of(checked.settings(), sql));
        checks.put(AlarmCode.PRIMARY_READ_ONLY.id(), () -> findReadOnly(checked));
        checks.put("locales", () -> locales.update(sql));
        Map<String, String> errors = new LinkedHashMap<>();
        try {
            trusted = TrustedLogins.check(checked.settings(), files);
            record(
                    checked,
                    edits,
                    editedFiles.get().stream()
                            .map(file ->
                                    file
                                            + " differs from what the agent wrote, and the change will be lost")
                            .toList());
            checks.forEach((name, check) -> {
                try {
                    check.run();
                } catch (SQLException e) {
                    errors.put(name, Sql.problem(e));
                } catch (IOException | GeneralSecurityException e) {
                    errors.put(name, Errors.text(e));
                }
            });
            record(checked, refusals, login.refusals(checked.settings(), logins, upstream));
        } finally {
            ended(checked, checks.keySet(), errors);
        }
    }

    /// The verdict compares a standby with its primary, and knows whether it could be promoted.
    private void findReadOnly(Subject checked) throws SQLException {
        ReadOnlyDefaults.Found found =
                sql.call(
                        server -> readOnlyDefaults.check(server, checked.settings(), files.conf()));
        readOnly = found.scopes();
        record(checked, unwritable, checked.primary() ? found.unasked() : List.of());
    }

    /// The version changes when a role has been altered, and when an edited file of access rules is
    /// loaded. Before PostgreSQL 11, a file outside the data directory cannot be examined.
    private void readAccessVersion() throws SQLException {
        String query =
                """
                SELECT concat((SELECT sum(xmin::text::bigint) FROM pg_authid WHERE rolname IN (%s, %s)), '-',
                              sum(extract(epoch FROM modification)::bigint) FILTER (WHERE modification <= pg_conf_load_time()),
                              '-', current_setting('ssl'))
                  FROM unnest(ARRAY['hba_file', 'ident_file']) file,
                       pg_stat_file(CASE WHEN current_setting('server_version_num')::int >= 110000 THEN current_setting(file) END, true)\
                """
                        .formatted(
                                Sql.literal(settings.get().replication.usernameOrSystemUser()),
                                Sql.literal(logins.rewindRole().usernameOrSystemUser()));
        String version = String.valueOf(sql.one(query));
        if (!version.equals(accessVersion)) {
            accessVersion = version;
            login.retrySoon();
        }
    }

    /// Before PostgreSQL 12, recovery settings cannot be queried.
    private String applyDelay(int version) throws SQLException {
        String delay =
                version >= 120_000
                        ? String.valueOf(sql.one("SHOW " + APPLY_DELAY))
                        : files.recoverySetting(APPLY_DELAY);
        return Values.scaled(delay, Values.MICROS, 1000).orElse(0) > 0 ? delay : "";
    }

    private synchronized void record(Subject checked, Reconciler differences, List<String> found) {
        if (checked.equals(subject)) {
            differences.retainOnly(found);
            found.forEach(difference -> differences.observed(difference, difference));
            if (!found.isEmpty()) {
                job.dueWithin(SHORT_INTERVAL);
            }
        }
    }

    private synchronized void ended(
            Subject checked, Set<String> checks, Map<String, String> errors) {

        if (checked.equals(subject)) {
            observed = checks.stream().filter(name -> !errors.containsKey(name)).toList();
            boolean _ =
                    failures.observed(
                            "checks",
                            errors.isEmpty()
                                    ? null
                                    : "could not check the server for "
                                            + String.join(", ", errors.keySet())
                                            + ": "
                                            + errors.values().iterator().next());
        }
    }

    /// Returns the checks that completed last time, and for what `synchronous_commit` is weakened.
    ///
    /// @param noDefaults whether the last probe has ruled out a default of a role or a database,
    ///   which settles that question before the first check
    public synchronized MemberObservations observations(boolean noDefaults) {
        MemberObservations.Builder all = MemberObservations.builder();
        if (observed.isEmpty()) {
            return noDefaults
                    ? all.checked(List.of(MemberObservations.COMMIT_CHECK))
                            .asynchronousCommit(List.of())
                            .build()
                    : MemberObservations.NONE;
        }
        PrimaryDuties known = duties;
        if (known != null) {
            all.archives(known.archives()).offersTls(known.offersTls());
        }
        return all.checked(observed)
                .asynchronousCommit(durability.scopes())
                .accessVersion(accessVersion)
                .readOnly(readOnly)
                .libcVersion(locales.libcVersion())
                .stalledStandbys(stalled)
                .applyDelay(applyDelay.isEmpty() ? null : applyDelay)
                .build();
    }

    /// Whether the standby was last seen with a `recovery_min_apply_delay`.
    public boolean delaysReplay() {
        return !applyDelay.isEmpty();
    }

    public List<Problem> problems() {
        return Stream.concat(
                        all().flatMap(condition -> condition.problems().stream()),
                        Stream.of(
                                        expiring,
                                        trusted,
                                        locales.problems(),
                                        repairs.problems(),
                                        waitsForStandbys
                                                ? durability.problems()
                                                : List.<Problem>of())
                                .flatMap(List::stream))
                .toList();
    }

    private Stream<Reconciler> all() {
        return Stream.concat(
                conditions.values().stream(), Stream.of(edits, refusals, unwritable, failures));
    }
}
