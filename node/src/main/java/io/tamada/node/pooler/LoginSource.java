package io.tamada.node.pooler;

import io.tamada.pg.internal.PostgresText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Where PgBouncer finds a user that has logged in to its admin console.
enum LoginSource {
    /// In `auth_file`, or somewhere else that does not depend on PostgreSQL.
    ELSEWHERE,
    /// With `auth_query`, which needs a running server and a PgBouncer that is not paused.
    DATABASE,
    UNKNOWN;

    private static final Pattern USER = Pattern.compile("\\s*\"((?:[^\"]++|\"\")*+)\"");

    /// Whether PgBouncer looks up unknown users with `auth_query`. It does so before it chooses the
    /// authentication method, so this also applies to `trust`, `peer` and `cert`. For the admin
    /// console, the lookup requires `auth_dbname`.
    ///
    /// @param config the result of `SHOW CONFIG`
    static boolean looksUpUsers(Map<String, String> config) {
        return !config.getOrDefault("auth_user", "").isEmpty()
                && !config.getOrDefault("auth_dbname", "").isEmpty()
                && !Set.of("any", "pam", "ldap").contains(config.getOrDefault("auth_type", ""));
    }

    /// Returns where a PgBouncer that [looks up users][#looksUpUsers] finds this user.
    ///
    /// @param known the result of `SHOW USERS`; empty if it is incomplete. From PgBouncer 1.23 on
    ///   it also lists users that were looked up, so the files must be read to distinguish them.
    static LoginSource of(String user, Map<String, String> config, Set<String> known) {
        if (!known.isEmpty() && !known.contains(user)) {
            return DATABASE;
        }
        String authFile = config.getOrDefault("auth_file", "");
        try {
            if (!authFile.isEmpty()) {
                Set<String> listed = read(authFile, LoginSource::users);
                if (listed.contains(user)) {
                    return ELSEWHERE;
                }
                // A PgBouncer on another host or in another container has its own file at this
                // path.
                if (Collections.disjoint(listed, known)) {
                    return UNKNOWN;
                }
            }
            return "hba".equals(config.get("auth_type"))
                            && read(config.getOrDefault("auth_hba_file", ""), LoginSource::hasLdap)
                    ? UNKNOWN
                    : DATABASE;
        } catch (IOException _) {
            return UNKNOWN;
        }
    }

    private static Set<String> users(Stream<String> authFile) {
        return authFile.map(USER::matcher)
                .filter(Matcher::lookingAt)
                .map(found -> found.group(1).replace("\"\"", "\""))
                .collect(Collectors.toSet());
    }

    /// Whether the HBA file has an `ldap` rule. PgBouncer does not look up a user that matches such
    /// a rule.
    private static boolean hasLdap(Stream<String> hbaFile) {
        return hbaFile.anyMatch(line -> line.matches("[^#]*\\bldap\\b.*"));
    }

    /// Reads one of PgBouncer's files. A relative name is refused, because PgBouncer's working
    /// directory is unknown.
    private static <T> T read(String name, Function<Stream<String>, T> reader) throws IOException {
        if (!name.startsWith("/") || !Files.isRegularFile(Path.of(name))) {
            throw new IOException(name + " is not the absolute path of a file");
        }
        return reader.apply(PostgresText.read(Path.of(name)).lines().stream());
    }
}
