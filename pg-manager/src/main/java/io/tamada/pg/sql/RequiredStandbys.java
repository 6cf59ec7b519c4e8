package io.tamada.pg.sql;

import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.internal.SlotNames;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// A parsed value of `synchronous_standby_names`: how many of which standbys must confirm a commit.
///
/// @param names in lower case, as PostgreSQL compares them
public record RequiredStandbys(int count, List<String> names) {

    private static final Pattern COUNTED =
            Pattern.compile("(?s)\\s*+(?:any|first)?\\s*+(\\d{1,9})\\s*\\((.*)\\)\\s*");
    private static final Pattern NAME = Pattern.compile("\"((?:[^\"]|\"\")*+)\"|[^\\s,]+");

    public static RequiredStandbys parse(String value) {
        String text = value.toLowerCase(Locale.ROOT);
        Matcher counted = COUNTED.matcher(text);
        boolean hasCount = counted.matches();
        List<String> names =
                NAME.matcher(hasCount ? counted.group(2) : text)
                        .results()
                        .map(name ->
                                name.group(1) == null
                                        ? name.group()
                                        : name.group(1).replace("\"\"", "\""))
                        .toList();
        return new RequiredStandbys(
                hasCount ? Integer.parseInt(counted.group(1)) : Math.min(1, names.size()), names);
    }

    /// Returns the slot names of these standbys. The placeholder of strict mode becomes a slot that
    /// does not exist, so that logical consumers are blocked just as commits are.
    public List<String> slots() {
        return names.stream()
                .filter(name -> !name.isBlank())
                .map(name ->
                        name.equals("*") || name.equals(MemberName.RESERVED)
                                ? MemberName.RESERVED
                                : SlotNames.of(MemberName.of(name)))
                .toList();
    }

    /// Whether the server is a primary whose commits would wait, because too few of these standbys
    /// are streaming.
    public boolean blockCommits(Connection server) throws SQLException {
        if (count == 0) {
            return false;
        }
        String listed =
                names.contains("*")
                        ? "true"
                        : "lower(application_name) = ANY (ARRAY[%s]::text[])"
                                .formatted(
                                        names.stream()
                                                .map(Sql::literal)
                                                .collect(Collectors.joining(", ")));
        return "t"
                .equals(
                        Sql.one(
                                server,
                                "SELECT NOT pg_is_in_recovery() AND current_setting('synchronous_commit') NOT IN ('local', 'off') AND count(*) < %s FROM pg_stat_replication WHERE state = 'streaming' AND %s"
                                        .formatted(count, listed)));
    }
}
