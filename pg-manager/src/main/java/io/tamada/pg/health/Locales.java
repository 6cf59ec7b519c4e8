package io.tamada.pg.health;

import io.tamada.ha.model.AlarmCode;
import io.tamada.ha.model.Finding;
import io.tamada.pg.sql.DriverSession;
import io.tamada.pg.sql.RemoteSession.Row;
import io.tamada.pg.sql.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The result of checking that this host has the locales that the data needs, in the right
/// versions. WAL replay uses no locale, so a standby that lacks one, or sorts differently, still
/// streams normally.
///
/// The findings are published, so they name locales, but not databases or collations.
///
/// @param unversioned whether a locale depends on the C library and has no recorded version
record Locales(List<Finding> findings, boolean unversioned) {
    /// The SQLSTATEs that PostgreSQL raises for a locale that it cannot load, and for ICU in a
    /// build without it.
    private static final Set<String> UNUSABLE = Set.of("22023", "0A000", "XX000");

    /// The query converts each row to JSON, to read columns that exist only in some versions.
    private static final String DATABASES =
            """
            SELECT min(d.oid::bigint), datcollate, datctype, coalesce(j->>'datlocale', j->>'daticulocale', datcollate::text), j->>'datcollversion'
            FROM pg_database d, to_jsonb(d) j WHERE datallowconn AND datconnlimit <> -2 GROUP BY 2, 3, 4, 5 ORDER BY 1\
            """;

    /// Selects only the collations that are in use, because `initdb` imports every locale of its
    /// host. `pg_depend` omits the built-in ones, such as `unicode`.
    private static final String COLLATIONS =
            """
            SELECT c.oid, collnamespace::regnamespace::text || '.' || quote_ident(collname),
              coalesce(j->>'colllocale', j->>'colliculocale', collcollate::text), j->>'collversion'
            FROM (SELECT refobjid FROM pg_depend WHERE refclassid = 'pg_collation'::regclass AND deptype <> 'p'
                UNION SELECT unnest(indcollation::oid[]) FROM pg_index) used(id)
              JOIN pg_collation c ON c.oid = used.id AND collname NOT IN ('default', 'C', 'POSIX'), to_jsonb(c) j ORDER BY 1\
            """;

    /// Checks the locales of all databases. The session must be new, because one that has failed to
    /// load a locale never finds it later.
    static Locales ofDatabases(Connection server) throws SQLException {
        List<Finding> findings = new ArrayList<>();
        boolean unversioned = false;
        for (Row row : new DriverSession(server).rows(DATABASES)) {
            String consequence = "its server refuses connections to a database";
            for (String libc : List.of(row.text(1), row.text(2))) {
                // The parameter is checked with setlocale(), as a database's locale is.
                String query = "SELECT set_config('lc_time', " + Sql.literal(libc) + ", true)";
                if (!isBuiltIn(libc) && fails(server, query)) {
                    findings.add(missing(libc, consequence));
                }
            }
            String locale = row.text(3);
            String recorded = row.get(4);
            if (recorded == null) {
                unversioned |= sortsByLibrary(locale);
            } else {
                String query =
                        "SELECT pg_database_collation_actual_version(" + row.text(0) + "::oid)";
                String actual = Sql.one(server, query);
                difference("a database", locale, recorded, actual).ifPresent(findings::add);
            }
        }
        return new Locales(findings, unversioned);
    }

    /// Checks the collations that are in use in the database of a new session.
    static Locales ofCollations(Connection database) throws SQLException {
        List<Finding> findings = new ArrayList<>();
        boolean unversioned = false;
        for (Row row : new DriverSession(database).rows(COLLATIONS)) {
            String locale = row.text(2);
            String recorded = row.get(3);
            if (fails(database, "SELECT 'a'::text < 'b' COLLATE " + row.text(1))) {
                findings.add(missing(locale, "queries that use a collation fail there"));
            } else if (recorded == null) {
                unversioned |= sortsByLibrary(locale);
            } else {
                String query = "SELECT pg_collation_actual_version(" + row.text(0) + "::oid)";
                String actual = Sql.one(database, query);
                difference("a collation", locale, recorded, actual).ifPresent(findings::add);
            }
        }
        return new Locales(findings, unversioned);
    }

    private static boolean isBuiltIn(String locale) {
        return locale.equals("C") || locale.equals("POSIX");
    }

    /// Whether the sort order depends on a library. That of `C.UTF-8` does not: it sorts by code
    /// point.
    private static boolean sortsByLibrary(String locale) {
        return !isBuiltIn(locale) && !locale.startsWith("C.");
    }

    private static boolean fails(Connection server, String query) throws SQLException {
        try {
            Sql.execute(server, query);
            return false;
        } catch (SQLException e) {
            if (UNUSABLE.contains(String.valueOf(e.getSQLState()))) {
                return true;
            }
            throw e;
        }
    }

    private static Finding missing(String locale, String consequence) {
        return AlarmCode.LOCALE_MISSING.finding(
                "this host lacks the locale " + locale + ", so " + consequence,
                "install the locale and run tamadactl reload CLUSTER; restart PostgreSQL if the alarm stays");
    }

    private static Optional<Finding> difference(
            String user, String locale, String recorded, @Nullable String actual) {
        if (recorded.equals(actual)) {
            return Optional.empty();
        }
        return Optional.of(
                AlarmCode.COLLATION_DIFFERS.finding(
                        "%s was built with version %s of the locale %s, but this host has %s, so its indexes may give wrong results there"
                                .formatted(
                                        user, recorded, locale, actual == null ? "none" : actual),
                        "give all hosts the same C and ICU libraries; if they are new ones, rebuild the indexes on text, refresh the recorded version and run tamadactl reload CLUSTER"));
    }
}
