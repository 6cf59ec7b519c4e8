package io.tamada.pg.hba;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The entries of `pg_hba.conf`. The first entry that matches a connection applies.
///
/// Anything that cannot be evaluated from the entries alone (groups, included files, unresolvable
/// host names) is assumed to match and to allow the connection, to avoid false alarms.
public record HbaRules(List<Rule> rules, List<String> wrong) {

    private static final Pattern WORD = Pattern.compile("\"[^\"]*\"|[^\\s,]+");
    private static final Pattern FIELD =
            Pattern.compile("(?:\"[^\"]*\"|[^\\s,]+)(?:\\s*,\\s*(?:\"[^\"]*\"|[^\\s,]+))*");
    private static final Set<String> TYPES =
            Set.of("local", "host", "hostssl", "hostnossl", "hostgssenc", "hostnogssenc");
    private static final Set<String> METHODS =
            Set.of(
                    "trust",
                    "reject",
                    "scram-sha-256",
                    "md5",
                    "password",
                    "gss",
                    "sspi",
                    "ident",
                    "peer",
                    "ldap",
                    "radius",
                    "cert",
                    "pam",
                    "bsd",
                    "oauth");

    /// One entry.
    ///
    /// @param fields type, databases, users, address (empty for local), method
    public record Rule(String line, List<String> fields) {
        public String method() {
            return fields.getLast();
        }
    }

    /// The result of evaluating the entries for a connection.
    public enum Answer {
        ADMITTED,
        /// Allowed with a password.
        PASSWORD,
        REJECTED,
        NO_LINE
    }

    public HbaRules {
        rules = List.copyOf(rules);
        wrong = List.copyOf(wrong);
    }

    public static HbaRules of(List<String> lines) {
        List<Rule> rules = new ArrayList<>();
        List<String> wrong = new ArrayList<>();
        for (String each : lines) {
            String line = each.replaceFirst("^([^\"#]*(?:\"[^\"]*\"[^\"#]*)*)#.*$", "$1").strip();
            if (line.isEmpty() || line.startsWith("include")) {
                continue;
            }
            Rule rule = rule(line);
            if (rule == null) {
                wrong.add(line);
            } else {
                rules.add(rule);
            }
        }
        return new HbaRules(rules, wrong);
    }

    private static @Nullable Rule rule(String line) {
        List<String> parts = new ArrayList<>();
        Matcher field = FIELD.matcher(line);
        while (field.find()) {
            parts.add(field.group());
        }
        boolean local = parts.getFirst().equals("local");
        if (!TYPES.contains(parts.getFirst()) || parts.size() < (local ? 4 : 5)) {
            return null;
        }
        String address = local ? "" : parts.get(3);
        int method = local ? 3 : 4;
        if (!local && parts.size() > 5 && parts.get(4).matches("[0-9]+(\\.[0-9]+){3}")) {
            address = address + "/" + parts.get(4);
            method = 5;
        }
        String word = parts.get(method).toLowerCase(Locale.ROOT);
        return METHODS.contains(word) && (local || Network.isAddress(address))
                ? new Rule(line, List.of(parts.get(0), parts.get(1), parts.get(2), address, word))
                : null;
    }

    /// Evaluates a connection of a user from a host to a database, or to `replication`.
    public Answer asks(String database, String user, String host, boolean tlsRefused) {
        Rule rule = match(database, user, host, tlsRefused);
        if (rule == null) {
            return Answer.NO_LINE;
        }
        return switch (rule.method()) {
            case "reject" -> Answer.REJECTED;
            case "scram-sha-256", "md5", "password" -> Answer.PASSWORD;
            default -> Answer.ADMITTED;
        };
    }

    /// Returns the entry that applies to a connection; null for none.
    ///
    /// @param host the client's host, a socket directory, or null for the most favorable host
    public @Nullable Rule match(
            String database, String user, @Nullable String host, boolean tlsRefused) {
        boolean socket = host != null && host.startsWith("/");
        for (Rule rule : rules) {
            String type = rule.fields().get(0);
            if (type.equals("local") == socket
                    && !type.equals("hostgssenc")
                    && !(type.equals("hostssl") && tlsRefused)
                    && names(rule.fields().get(1), database, "replication", user)
                    && names(rule.fields().get(2), user, "", user)
                    && (socket || covers(rule, host))) {
                return rule;
            }
        }
        return null;
    }

    private static boolean covers(Rule rule, @Nullable String host) {
        String address = rule.fields().get(3);
        return host != null
                ? Network.mayHold(address, host)
                : !rule.method().equals("reject") || Network.isEverywhere(address);
    }

    /// Whether a database or user list matches a name.
    ///
    /// @param notAll a name that `all` does not match
    private static boolean names(String list, String wanted, String notAll, String user) {
        Matcher word = WORD.matcher(list);
        while (word.find()) {
            String each = word.group();
            String bare = each.replace("\"", "");
            boolean quoted = each.startsWith("\"");
            if (bare.equals(wanted)
                    || (!quoted && each.equals("all") && !wanted.equals(notAll))
                    || (!quoted && each.equals("sameuser") && wanted.equals(user))
                    || (!quoted && (each.startsWith("+") || each.startsWith("@")))
                    || (each.startsWith("/") && matches(each.substring(1), wanted))) {
                return true;
            }
        }
        return false;
    }

    private static boolean matches(String pattern, String name) {
        try {
            return Pattern.compile(pattern).matcher(name).find();
        } catch (java.util.regex.PatternSyntaxException e) {
            return true;
        }
    }

    /// Returns the entries that allow connections from any address without a password.
    public List<String> openToAll() {
        return rules.stream()
                .filter(rule -> rule.method().equals("trust"))
                .filter(rule -> Network.isEverywhere(rule.fields().get(3)))
                .map(Rule::line)
                .toList();
    }
}
