package io.tamada.pg.hba;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// An entry of `pg_hba.conf` or `pg_ident.conf`, split as PostgreSQL's `hba.c` splits it.
///
/// Every quantifier in the patterns is possessive, because other kinds use stack space for each
/// repetition.
///
/// @param code the text before the comment, without white space around it; never empty
/// @param comment the text from `#` on; empty if there is none
public record AccessLine(String code, String comment) {

    /// A quote that is not closed extends to the end of the line.
    private static final String QUOTED = "\"[^\"]*+\"?+";

    private static final String PART = "(?:" + QUOTED + "|[^ \\t\\r\"#]++)++";
    private static final String TOKEN = "(?:" + QUOTED + "|[^ \\t\\r\",]++)++";

    private static final Pattern LINE =
            Pattern.compile("[ \\t\\r]*+((?:[ \\t\\r]*+" + PART + ")*+)[ \\t\\r]*+");
    private static final Pattern FIELD =
            Pattern.compile(TOKEN + "(?:,[ \\t\\r,]*+" + TOKEN + ")*+");
    private static final Pattern QUOTE = Pattern.compile("\"+");
    private static final Pattern WORD = Pattern.compile(TOKEN);
    private static final Pattern UNBROKEN = Pattern.compile(PART);

    /// Returns the entries among the lines of a file, or of a setting whose items may have several.
    ///
    /// @param continued whether a backslash at the end continues a line, even a comment, as it does
    ///   from PostgreSQL 14 on
    public static List<AccessLine> in(List<String> lines, boolean continued) {
        List<AccessLine> entries = new ArrayList<>();
        StringBuilder joined = new StringBuilder();
        for (String item : lines) {
            for (String line :
                    item.indexOf('\n') < 0 ? new String[] {item} : item.split("\r?\n", -1)) {
                if (continued && line.endsWith("\\")) {
                    joined.append(line, 0, line.length() - 1);
                } else {
                    add(joined.isEmpty() ? line : joined.append(line).toString(), entries);
                    joined.setLength(0);
                }
            }
        }
        add(joined.toString(), entries);
        return entries;
    }

    private static void add(String line, List<AccessLine> entries) {
        Matcher code = LINE.matcher(line);
        if (code.lookingAt() && code.end(1) > code.start(1)) {
            entries.add(new AccessLine(code.group(1), line.substring(code.end())));
        }
    }

    /// Returns the fields of an entry's code. Each is a list of words, with their quotes.
    static Stream<String> fields(String code) {
        return FIELD.matcher(code).results().map(MatchResult::group);
    }

    static Stream<String> words(String field) {
        return WORD.matcher(field).results().map(MatchResult::group);
    }

    /// Returns a text without its double quotes. [String#replace] would need memory for each quote.
    static String unquoted(String text) {
        return text.indexOf('"') < 0 ? text : QUOTE.matcher(text).replaceAll("");
    }

    /// Returns the entry as one line with the same meaning, and single spaces outside of quotes.
    public String compact() {
        StringBuilder text = new StringBuilder();
        Matcher part = UNBROKEN.matcher(code);
        while (part.find()) {
            text.append(text.isEmpty() ? "" : " ").append(code, part.start(), part.end());
        }
        String line = comment.isEmpty() ? text.toString() : text + " " + comment.strip();
        // White space after this backslash kept it from continuing the line. An empty comment does
        // the same.
        return line.endsWith("\\") ? line + " #" : line;
    }
}
