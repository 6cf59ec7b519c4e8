package io.tamada.dist;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/// Checks rules that the compiler cannot: clocks are read only through `TimeSource`, no file has
/// notes about unfinished work or paths of a developer's machine, and no link is broken.
class HygieneTest {

    private static final Pattern CLOCK =
            Pattern.compile(
                    "\\bThread\\.sleep\\(|\\bTimeUnit\\.\\w+\\.sleep\\(|\\bcurrentTimeMillis\\(|\\bnanoTime\\("
                            + "|\\b(Instant|LocalDate|LocalTime|LocalDateTime|OffsetDateTime|ZonedDateTime|Year)\\.now\\("
                            + "|\\bClock\\.(system|tick)\\w*\\(");

    /// The only files that may read a clock or sleep, each with its reason.
    private static final Map<String, String> CLOCK_OWNERS =
            Map.ofEntries(
                    Map.entry(
                            "ha-core/src/main/java/io/tamada/ha/time/SystemTime.java",
                            "the port's real clocks"),
                    Map.entry(
                            "testing/testkit/src/main/java/io/tamada/testkit/internal/Eventually.java",
                            "waits for real servers"),
                    Map.entry(
                            "testing/testkit/src/main/java/io/tamada/testkit/internal/Waiter.java",
                            "the real one of two ways to wait"),
                    Map.entry(
                            "testing/simulator/src/main/java/io/tamada/simulator/Campaign.java",
                            "tells people how fast it goes"),
                    Map.entry(
                            "dcs-raft/src/",
                            "a network of its own, with time-outs on real sockets"),
                    Map.entry("dcs-etcd/src/test/", "waits for real servers"),
                    Map.entry("dcs-consul/src/", "waits for real servers"),
                    Map.entry("dcs-kubernetes/src/", "waits for real servers"),
                    Map.entry("dcs-zookeeper/src/", "waits for real servers"),
                    Map.entry(
                            "pg-manager/src/",
                            "polls processes and files that tell nobody when they change"),
                    Map.entry(
                            "node/src/main/java/io/tamada/node/rehearsal/Rehearsals.java",
                            "paces its threads; Trial decides what is due"),
                    Map.entry("jdbc/src/main/", "runs on Java 17, without the core and its clocks"),
                    Map.entry("testing/tools/", "programs that watch a cluster from outside"),
                    Map.entry("examples/", "programs of strangers, who have no ports for clocks"));

    /// A marker directly after `#` is allowed: generated configurations use it for values that the
    /// user must fill in.
    private static final Pattern NOTE_TO_SELF =
            Pattern.compile("\\b(TO" + "DO|(?<!#)FIX" + "ME|XX" + "X)\\b");

    /// Paths and servers that exist only on one developer's machine or network.
    private static final Pattern ONE_MACHINE =
            Pattern.compile(
                    "(?<![\\w$}.])/(work|root|home/\\w+|Users/\\w+)/"
                            + "|\\b(repo1?\\.maven|repo\\.maven\\.apache|deb\\.debian|security\\.debian|snapshot\\.debian"
                            + "|archive\\.ubuntu|apt\\.postgresql|repo\\.spring|plugins\\.gradle|proxy\\.golang"
                            + "|registry\\.npmjs|pypi)\\.(org|com|io)\\b");

    private static final Pattern MESSAGE_IN_TEXT =
            Pattern.compile(
                    "(\\+\\s*|valueOf\\(|,\\s*)[\\w.()]+\\.getMessage\\(\\)|getMessage\\(\\)\\s*\\+");

    private static final Pattern LINK = Pattern.compile("\\]\\(([^)\\s]+)(?:\\s+\"[^\"]*\")?\\)");
    private static final Pattern HEADING = Pattern.compile("^#+\\s+(.*)$", Pattern.MULTILINE);
    private static final Pattern CODE_BLOCK =
            Pattern.compile("(?ms)^\\s*```.*?^\\s*```|`[^`\\n]*`");

    private static final String THIS = "dist/src/test/java/io/tamada/dist/HygieneTest.java";

    @Test
    void clocks_are_read_only_through_the_time_source() {
        List<String> found = new ArrayList<>();
        for (Path file : SourceTree.files(SourceTree.TOP, name -> name.endsWith(".java"))) {
            String name = SourceTree.name(file);
            if (CLOCK_OWNERS.keySet().stream().noneMatch(name::startsWith) && !name.equals(THIS)) {
                found.addAll(
                        matches(file, SourceTree.withoutComments(SourceTree.text(file)), CLOCK));
            }
        }
        assertThat(found)
                .as(
                        "time comes from a TimeSource, waiting from testkit's Eventually; an"
                                + " exception goes into CLOCK_OWNERS")
                .isEmpty();
    }

    @Test
    void no_missing_exception_message_is_shown_as_null() {
        List<String> found = new ArrayList<>();
        for (Path file : SourceTree.files(SourceTree.TOP, name -> name.endsWith(".java"))) {
            String name = SourceTree.name(file);
            if (name.contains("/src/main/")
                    && !name.matches(
                            "(jdbc|testing/(harness|simulator|testkit|tools)|examples)\\b.*")) {
                String code = SourceTree.withoutComments(SourceTree.text(file));
                if (!code.contains("getMessage() == null")) {
                    found.addAll(matches(file, code, MESSAGE_IN_TEXT));
                }
            }
        }
        assertThat(found).as("quote an exception with Errors.text").isEmpty();
    }

    /// Maven accepts a file in any directory, and a test's second `package-info`. IDEs do not.
    @Test
    void every_java_file_is_where_an_ide_expects_it() {
        Pattern layout = Pattern.compile("(.+)/src/(?:main|test|build)/java/(.+)/([\\w-]+\\.java)");
        List<String> types = new ArrayList<>();
        for (Path file :
                SourceTree.files(
                        SourceTree.TOP,
                        name -> name.endsWith(".java") && !name.endsWith("/module-info.java"))) {
            Matcher path = layout.matcher(SourceTree.name(file));
            assertThat(path.matches()).as("%s is in the standard layout", file).isTrue();
            assertThat(SourceTree.text(file))
                    .contains("package " + path.group(2).replace('/', '.') + ";");
            types.add(path.replaceFirst("$1: $2/$3"));
        }
        assertThat(types).doesNotHaveDuplicates();
    }

    @Test
    void no_file_has_a_note_about_unfinished_work() {
        assertThat(inAllTexts(NOTE_TO_SELF)).isEmpty();
    }

    @Test
    void no_file_has_details_of_one_machine() {
        assertThat(inAllTexts(ONE_MACHINE)).isEmpty();
    }

    @Test
    void links_in_documents_are_not_broken() {
        List<String> dead = new ArrayList<>();
        for (Path file : SourceTree.files(SourceTree.TOP, name -> name.endsWith(".md"))) {
            Matcher links = LINK.matcher(CODE_BLOCK.matcher(SourceTree.text(file)).replaceAll(""));
            while (links.find()) {
                String link = links.group(1);
                if (!link.contains("://")
                        && !link.startsWith("mailto:")
                        && !leadsSomewhere(file, link)) {
                    dead.add(SourceTree.name(file) + ": " + link);
                }
            }
        }
        assertThat(dead).isEmpty();
    }

    private static boolean leadsSomewhere(Path from, String link) {
        int mark = link.indexOf('#');
        String path = mark < 0 ? link : link.substring(0, mark);
        Path target = path.isEmpty() ? from : from.resolveSibling(path).normalize();
        if (!Files.exists(target)) {
            return false;
        }
        return mark < 0
                || !target.toString().endsWith(".md")
                || anchors(target).contains(link.substring(mark + 1));
    }

    /// The names under which the headings of a document can be linked to.
    private static Set<String> anchors(Path document) {
        return HEADING.matcher(SourceTree.text(document))
                .results()
                .map(heading -> heading.group(1).strip().toLowerCase(Locale.ROOT))
                .map(heading -> heading.replaceAll("[^\\p{L}\\p{N} _-]", "").replace(' ', '-'))
                .collect(Collectors.toSet());
    }

    private static List<String> inAllTexts(Pattern unwanted) {
        List<String> found = new ArrayList<>();
        for (Path file :
                SourceTree.files(
                        SourceTree.TOP, name -> !name.equals(THIS) && !name.equals("LICENSE"))) {
            String text = SourceTree.text(file);
            if (text.indexOf('\0') < 0) {
                found.addAll(matches(file, text, unwanted));
            }
        }
        return found;
    }

    private static List<String> matches(Path file, String text, Pattern unwanted) {
        List<String> found = new ArrayList<>();
        int number = 0;
        for (String line : text.split("\n", -1)) {
            number++;
            if (unwanted.matcher(line).find()) {
                found.add(SourceTree.name(file) + ":" + number + ": " + line.strip());
            }
        }
        return found;
    }
}
