package io.tamada.pg.health;

import io.tamada.ha.model.Finding;
import io.tamada.ha.model.internal.Values;
import io.tamada.operations.protocol.MemberObservations;
import io.tamada.pg.settings.ServerSettings;
import io.tamada.pg.sql.Sql;
import java.sql.SQLException;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Reads facts that the cluster's verdict and the other members compare, such as whether this
/// server would archive WAL and offer TLS as the primary. It has no findings of its own.
final class ServerFactsCheck implements Check<CheckedServer> {

    private static final String APPLY_DELAY = "recovery_min_apply_delay";

    /// A query for the last archived segment. It ignores an old segment, which may have expired,
    /// and a command without a placeholder, such as `/bin/true`, which discards the WAL. A backup
    /// history file is archived after the segment with whose name it begins.
    private static final String LAST_ARCHIVED =
            """
            SELECT left(last_archived_wal, 24) FROM pg_stat_archiver
             WHERE last_archived_wal ~ '^[0-9A-F]{24}($|.*backup)'
               AND last_archived_time > greatest(pg_postmaster_start_time(), now() - interval '1 day')
               AND (current_setting('archive_command') ~ '%[pf]' OR current_setting('archive_library', true) <> '')\
            """;

    private static final String PRIMARY_SETTINGS =
            "SELECT coalesce(current_setting(name, true), '') FROM unnest('{archive_mode,archive_command,archive_library,ssl}'::text[]) WITH ORDINALITY p(name, n) ORDER BY n";

    // Each is null until it has been read.
    private volatile @Nullable Boolean archives;
    private volatile @Nullable Boolean offersTls;
    private volatile @Nullable String applyDelay;
    private volatile @Nullable String lastArchived;
    private volatile @Nullable String accessVersion;

    @Override
    public String id() {
        return "server_facts";
    }

    @Override
    public List<Finding> run(CheckedServer server) throws SQLException {
        ServerSettings settings = server.settings();
        List<String> running = server.column(PRIMARY_SETTINGS);
        String command = asPrimary(settings, "archive_command", running.get(1));
        String library = asPrimary(settings, "archive_library", running.get(2));
        // A promotion cannot change archive_mode.
        archives = !running.get(0).equals("off") && !(command + library).isBlank();
        offersTls = Values.bool(asPrimary(settings, "ssl", running.get(3))).orElse(false);
        applyDelay = server.isPrimary() ? null : applyDelay(server);
        // These queries come last, because they can fail for a role with fewer privileges.
        lastArchived = server.isPrimary() ? server.sql().one(LAST_ARCHIVED) : null;
        accessVersion = accessVersion(server);
        return List.of();
    }

    /// Before PostgreSQL 12, recovery settings cannot be queried.
    private static @Nullable String applyDelay(CheckedServer server) throws SQLException {
        String value =
                server.version() >= 120_000
                        ? server.sql().one("SHOW " + APPLY_DELAY)
                        : server.files().recoverySetting(APPLY_DELAY);
        return Values.scaled(value, Values.MICROS, 1000).orElse(0) > 0 ? value : null;
    }

    /// Returns a value that changes when the replication or rewind role is altered, and when an
    /// edited `pg_hba.conf` or `pg_ident.conf` is loaded. Before PostgreSQL 11, a file outside the
    /// data directory cannot be examined.
    private static @Nullable String accessVersion(CheckedServer server) throws SQLException {
        String query =
                """
                SELECT concat((SELECT sum(xmin::text::bigint) FROM pg_authid WHERE rolname IN (%s, %s)), '-',
                              sum(extract(epoch FROM modification)::bigint) FILTER (WHERE modification <= pg_conf_load_time()),
                              '-', current_setting('ssl'))
                  FROM unnest(ARRAY['hba_file', 'ident_file']) file,
                       pg_stat_file(CASE WHEN current_setting('server_version_num')::int >= 110000 THEN current_setting(file) END, true)\
                """
                        .formatted(
                                Sql.literal(server.settings().replication.usernameOrSystemUser()),
                                Sql.literal(server.logins().rewindRole().usernameOrSystemUser()));
        return server.sql().one(query);
    }

    @Override
    public void addTo(MemberObservations.Builder observations) {
        observations.archives = archives;
        observations.offersTls = offersTls;
        observations.applyDelay = applyDelay;
        observations.lastArchivedWal = lastArchived;
        observations.accessVersion = accessVersion;
    }

    private static String asPrimary(ServerSettings settings, String name, String running) {
        return Objects.requireNonNullElse(settings.parameterOfPrimary(name), running);
    }
}
