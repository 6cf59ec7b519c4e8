package io.tamada.ha.policy.questions.sync;

import io.tamada.ha.model.MemberName;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Formats and parses `synchronous_standby_names`, in the form that PostgreSQL and Patroni expect.
///
/// @param kind the synchronization method
/// @param number how many standbys must confirm
/// @param names the standby names, as written
public record SyncNames(Kind kind, int number, List<String> names) {

    public enum Kind {
        OFF,
        PRIORITY,
        QUORUM
    }

    public static final SyncNames OFF = new SyncNames(Kind.OFF, 0, List.of());

    private static final Pattern BARE = Pattern.compile("[A-Za-z_][A-Za-z_0-9$]*");

    private static final Pattern NAME =
            Pattern.compile("\\*|\"(?:[^\"]|\"\")*+\"|[\\p{L}_$][\\p{L}\\p{Nd}_$]*+");
    private static final Pattern PLAIN =
            Pattern.compile("\\s*+(?:%1$s)\\s*+(?:,\\s*+(?:%1$s)\\s*+)*+".formatted(NAME));
    private static final Pattern NUMBERED =
            Pattern.compile("(?i)\\s*(?:(ANY|FIRST)\\s+)?(\\d{1,6})\\s*\\((" + PLAIN + ")\\)\\s*");

    public SyncNames {
        names = List.copyOf(names);
    }

    /// Formats the setting. Uses the placeholder name if standbys are required and there are none.
    public static String format(boolean quorum, int number, Collection<MemberName> standbys) {
        List<String> names =
                new ArrayList<>(standbys.stream().map(MemberName::value).sorted().toList());
        if (names.isEmpty()) {
            if (number <= 0) {
                return "";
            }
            names.add(MemberName.RESERVED);
        }
        List<String> quoted = names.stream().map(SyncNames::quote).toList();
        if (quorum) {
            return "ANY " + number + " (" + String.join(",", quoted) + ")";
        }
        return quoted.size() == 1
                ? quoted.getFirst()
                : number + " (" + String.join(",", quoted) + ")";
    }

    private static String quote(String name) {
        String upper = name.toUpperCase(Locale.ROOT);
        boolean keyword = upper.equals("FIRST") || upper.equals("ANY");
        return BARE.matcher(name).matches() && !keyword
                ? name
                : '"' + name.replace("\"", "\"\"") + '"';
    }

    /// Returns the members in the setting, excluding the placeholder.
    public TreeSet<MemberName> members() {
        TreeSet<MemberName> members = new TreeSet<>();
        for (String name : names) {
            if (!name.equals(MemberName.RESERVED) && !name.isBlank() && !name.equals("*")) {
                members.add(MemberName.of(name));
            }
        }
        return members;
    }

    /// Whether the setting names this standby. PostgreSQL ignores the case.
    boolean lists(String standby) {
        return names.stream().anyMatch(standby::equalsIgnoreCase);
    }

    public boolean hasWildcard() {
        return names.contains("*");
    }

    /// Parses the setting. An invalid value is treated as off.
    public static SyncNames parse(String text) {
        Matcher numbered = NUMBERED.matcher(text);
        if (!numbered.matches()) {
            return PLAIN.matcher(text).matches()
                    ? new SyncNames(Kind.PRIORITY, 1, names(text))
                    : OFF;
        }
        Kind kind = "ANY".equalsIgnoreCase(numbered.group(1)) ? Kind.QUORUM : Kind.PRIORITY;
        return new SyncNames(kind, Integer.parseInt(numbered.group(2)), names(numbered.group(3)));
    }

    private static List<String> names(String list) {
        return NAME.matcher(list).results().map(name -> unquote(name.group())).toList();
    }

    private static String unquote(String name) {
        return name.startsWith("\"")
                ? name.substring(1, name.length() - 1).replace("\"\"", "\"")
                : name;
    }
}
