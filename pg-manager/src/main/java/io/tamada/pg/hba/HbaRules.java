package io.tamada.pg.hba;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The entries of `pg_hba.conf`. The first entry that matches a connection applies.
///
/// Much cannot be evaluated from the entries alone: included files, groups, patterns, host names,
/// and whether a client uses TLS. Such an entry may apply, and so may those after it.
public record HbaRules(List<Rule> rules) {

    /// The type and method of an `include`, and of a line that is not understood.
    private static final String UNKNOWN = "unknown";

    private static final List<String> NOT_UNDERSTOOD = List.of(UNKNOWN, "", "", "", UNKNOWN);

    /// The method is the sixth field if the netmask is a separate field.
    private static final int METHOD_FIELD_MAX = 6;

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

    /// One entry. Its fields are parsed when they are needed, because they take several times the
    /// memory of the line.
    ///
    /// @param line without its comment
    public record Rule(String line) {

        /// Returns the type, databases, users, address (empty for local) and method.
        public List<String> fields() {
            return Objects.requireNonNullElse(parsed(line), NOT_UNDERSTOOD);
        }

        public String method() {
            return fields().getLast();
        }

        boolean trusts() {
            return method().equals("trust");
        }
    }

    /// The result of evaluating the entries for a connection, best first.
    public enum HbaVerdict {
        ADMITTED,
        /// Allowed with a password.
        PASSWORD,
        REJECTED,
        NO_LINE
    }

    public HbaRules {
        rules = List.copyOf(rules);
    }

    public static HbaRules of(List<String> lines) {
        return new HbaRules(
                AccessLine.in(lines, true).stream().map(entry -> new Rule(entry.code())).toList());
    }

    /// Returns the lines that are not understood, except those that refer to other files.
    public List<String> invalidLines() {
        return rules.stream()
                .map(Rule::line)
                .filter(line -> !line.startsWith("include") && !line.contains("@"))
                .filter(line -> parsed(line) == null)
                .toList();
    }

    private static @Nullable List<String> parsed(String line) {
        List<String> parts = AccessLine.fields(line).limit(METHOD_FIELD_MAX).toList();
        List<String> bare = parts.stream().map(AccessLine::unquoted).toList();
        boolean local = !bare.isEmpty() && bare.getFirst().equals("local");
        if (bare.size() < (local ? 4 : 5) || !TYPES.contains(bare.getFirst())) {
            return null;
        }
        String address = local ? "" : bare.get(3);
        int method = local ? 3 : 4;
        if (!local && bare.size() > 5 && HbaAddress.isMask(bare.get(4))) {
            address = address + "/" + bare.get(4);
            method = 5;
        }
        String word = bare.get(method).toLowerCase(Locale.ROOT);
        return METHODS.contains(word) && (local || HbaAddress.isAddress(address))
                ? List.of(bare.get(0), parts.get(1), parts.get(2), address, word)
                : null;
    }

    /// Returns the best possible result for a connection of a user from a host to a database, or to
    /// `replication`.
    public HbaVerdict evaluate(String database, String user, String host, boolean tlsRefused) {
        return candidates(database, user, host, tlsRefused).stream()
                .map(rule ->
                        switch (rule.method()) {
                            case "reject" -> HbaVerdict.REJECTED;
                            case "scram-sha-256", "md5", "password" -> HbaVerdict.PASSWORD;
                            default -> HbaVerdict.ADMITTED;
                        })
                .sorted()
                .findFirst()
                .orElse(HbaVerdict.NO_LINE);
    }

    /// Returns the entries that may apply to a connection, up to the first that certainly matches.
    ///
    /// @param host the client's host, a socket directory, or null for any host
    public List<Rule> candidates(
            String database, String user, @Nullable String host, boolean tlsRefused) {
        List<Rule> found = new ArrayList<>();
        for (Rule rule : rules) {
            Match match = match(rule.fields(), database, user, host, tlsRefused);
            if (match != Match.NO) {
                found.add(rule);
            }
            if (match == Match.YES) {
                break;
            }
        }
        return found;
    }

    private static Match match(
            List<String> fields,
            String database,
            String user,
            @Nullable String host,
            boolean tlsRefused) {
        String type = fields.getFirst();
        if (type.equals(UNKNOWN)) {
            return Match.MAYBE;
        }
        boolean socket = host != null && host.startsWith("/");
        Match transport =
                switch (type) {
                    case "local", "host" -> Match.YES;
                    case "hostssl" -> tlsRefused ? Match.NO : Match.MAYBE;
                    case "hostnossl" -> tlsRefused ? Match.YES : Match.MAYBE;
                    default -> Match.MAYBE;
                };
        Match match =
                transport
                        .and(Match.of(type.equals("local") == socket))
                        .and(any(fields.get(1), word -> database(word, database, user)))
                        .and(
                                any(
                                        fields.get(2),
                                        word ->
                                                word.startsWith("+")
                                                        ? Match.MAYBE
                                                        : name(word, user)));
        return socket || match == Match.NO
                ? match
                : match.and(HbaAddress.matchHost(fields.get(3), host));
    }

    private static Match any(String list, Function<String, Match> test) {
        return AccessLine.words(list)
                .map(word -> word.startsWith("@") ? Match.MAYBE : test.apply(word))
                .reduce(Match.NO, Match::or);
    }

    /// Only the keyword matches a replication connection. A quoted keyword is a name.
    private static Match database(String word, String database, String user) {
        if (database.equals("replication")) {
            return Match.of(word.equals(database));
        }
        return switch (word) {
            case "sameuser" -> Match.of(database.equals(user));
            case "samerole", "samegroup" -> Match.MAYBE;
            default -> name(word, database);
        };
    }

    private static Match name(String word, String wanted) {
        String bare = AccessLine.unquoted(word);
        return bare.startsWith("/") || word.contains("\"\"")
                ? Match.MAYBE
                : Match.of(word.equals("all") || bare.equals(wanted));
    }

    /// Returns the entries that allow connections from any address without a password.
    public List<String> openToAll() {
        return rules.stream()
                .filter(Rule::trusts)
                .filter(rule -> HbaAddress.isEverywhere(rule.fields().get(3)))
                .map(Rule::line)
                .toList();
    }
}
