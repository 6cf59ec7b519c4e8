package io.tamada.pg.health;

import io.tamada.ha.model.AlarmCode;
import io.tamada.ha.model.Finding;
import io.tamada.ha.model.internal.Values;
import io.tamada.operations.protocol.MemberObservations;
import io.tamada.pg.sql.RemoteSession.Row;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Finds the settings of `default_transaction_read_only` under which the server refuses writes as a
/// primary. The agent's sessions turn the parameter off, so it is read from the files and the
/// catalog. A read-only role is normal, and is reported only if it owns a database.
final class ReadOnlyCheck implements Check<CheckedServer> {
    private static final String PARAMETER = "default_transaction_read_only";

    private static final String QUERY =
            """
            SELECT DISTINCT kind, detail FROM (
              SELECT 'loaded' AS kind, pg_conf_load_time()::text AS detail, 'on' AS setting
              UNION ALL
              SELECT 'file', sourcefile, setting FROM pg_file_settings WHERE lower(name) = '%1$s' AND applied
              UNION ALL
              SELECT CASE WHEN setrole = 0 AND setdatabase = 0 THEN 'all' ELSE 'some' END,
                CASE WHEN setrole = 0 THEN 'a database' ELSE 'the owner of a database' END, split_part(entry, '=', 2)
              FROM pg_db_role_setting, unnest(setconfig) entry
              WHERE entry LIKE '%1$s=%%'
                AND (setrole = 0 OR EXISTS (SELECT FROM pg_database WHERE datdba = setrole AND setdatabase IN (0, oid)))) defaults
            WHERE setting ~* '^(on|t|y|1)'\
            """
                    .formatted(PARAMETER);

    /// Where the parameter is on, such as "a database". The list is published, so it contains no
    /// names.
    private volatile @Nullable List<String> published;

    /// The file that has turned the parameter on; empty if none has.
    private String file = "";

    private String loadTime = "";

    @Override
    public String id() {
        return AlarmCode.PRIMARY_READ_ONLY.id();
    }

    @Override
    public boolean mayBeTransient() {
        return true;
    }

    @Override
    public void addTo(MemberObservations.Builder observations) {
        observations.readOnly = published;
    }

    /// Returns findings for server-wide defaults that do not come from the member's configuration,
    /// and only on a primary. The cluster's verdict judges a standby, because it can compare it
    /// with the primary and knows whether it could be promoted.
    @Override
    public List<Finding> run(CheckedServer server) throws SQLException {
        Set<String> scopes = new TreeSet<>();
        List<String> places = new ArrayList<>();
        String written = "";
        String loaded = "";
        for (Row row : server.rows(QUERY)) {
            switch (row.text(0)) {
                case "loaded" -> loaded = row.text(1);
                case "file" -> written = row.text(1);
                case "all" -> places.add("ALTER ROLE ALL");
                default -> scopes.add(row.text(1));
            }
        }
        // A line that was removed stays in effect until the server loads its files.
        if (!written.isEmpty() || !loaded.equals(loadTime)) {
            file = written;
        }
        loadTime = loaded;
        if (!file.isEmpty() && !file.equals(server.files().conf().toString())) {
            places.add(file);
        }
        String variant = server.settings().parameterOfPrimary(PARAMETER);
        if (!places.isEmpty()
                || (variant == null ? !file.isEmpty() : Values.bool(variant).orElse(false))) {
            scopes.add(MemberObservations.WHOLE_SERVER);
        }
        published = List.copyOf(scopes);
        String remedy =
                "reset it there and run tamadactl reload CLUSTER; if it is intended, put it into postgresql.parameters instead";
        return places.stream()
                .filter(_ -> server.isPrimary())
                .map(place -> "writes fail, because " + place + " turns on " + PARAMETER)
                .map(message -> AlarmCode.PRIMARY_READ_ONLY.finding(message, remedy))
                .toList();
    }
}
