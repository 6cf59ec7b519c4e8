package io.tamada.tools.check;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilderFactory;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;

/// Summarizes Surefire reports: the totals, and the name and reason of every failed or skipped
/// test.
///
/// The arguments are `DIRECTORY REPORT...`. In that directory it writes the failures and the
/// reasons for skipping to the file `notes`, and each class's seconds to `times`. It exits with 1
/// if a test failed or none ran.
@NullMarked
class TestReport {
    private static final int REASON_MAX = 400;

    private int run;
    private final List<String> failed = new ArrayList<>();
    private final List<String> skipped = new ArrayList<>();

    /// The classes with skipped tests, by reason.
    private final Map<String, Set<String>> skippedBy = new TreeMap<>();

    private final Map<String, Double> secondsByClass = new TreeMap<>();

    public static void main(String[] arguments) throws Exception {
        List<Path> files = Stream.of(arguments).map(Path::of).toList();
        TestReport report = of(files.subList(1, files.size()));
        report.print();
        Files.write(files.getFirst().resolve("notes"), report.notes());
        Files.write(files.getFirst().resolve("times"), report.times());
        System.exit(report.passed() ? 0 : 1);
    }

    static TestReport of(List<Path> files) throws Exception {
        TestReport report = new TestReport();
        for (Path file : files) {
            report.read(file);
        }
        return report;
    }

    boolean passed() {
        return failed.isEmpty() && run > 0;
    }

    List<String> notes() {
        List<String> notes = new ArrayList<>(reasons());
        failed.forEach(test -> notes.add("    failed: " + test));
        if (run == 0) {
            notes.add("    no test ran");
        }
        return notes;
    }

    /// Returns one line for each class: its seconds, and its name.
    List<String> times() {
        return secondsByClass.entrySet().stream()
                .map(entry -> Math.round(entry.getValue()) + " " + entry.getKey())
                .toList();
    }

    private void read(Path file) throws Exception {
        Element suite =
                DocumentBuilderFactory.newDefaultInstance()
                        .newDocumentBuilder()
                        .parse(file.toFile())
                        .getDocumentElement();
        // Surefire appends the part's name in parentheses. An outer class's time includes its
        // nested classes.
        secondsByClass.merge(
                simple(suite.getAttribute("name").replaceFirst("\\(.*", "")),
                Double.parseDouble(suite.getAttribute("time")),
                Math::max);
        NodeList cases = suite.getElementsByTagName("testcase");
        for (int i = 0; i < cases.getLength(); i++) {
            Element test = (Element) cases.item(i);
            String name = test.getAttribute("classname") + "." + test.getAttribute("name");
            String skipReason = reason(test, "skipped");
            String failure = reason(test, "failure");
            String error = reason(test, "error");
            if (skipReason != null) {
                skipped.add(name + ": " + skipReason);
                skippedBy
                        .computeIfAbsent(skipReason, _ -> new TreeSet<>())
                        .add(simple(test.getAttribute("classname")));
            } else {
                run++;
            }
            if (failure != null || error != null) {
                failed.add(name + ": " + (failure != null ? failure : error));
            }
        }
    }

    /// Returns the message of the test's element `kind` on one line, without the stack trace; null
    /// if there is no such element.
    private static @Nullable String reason(Element test, String kind) {
        NodeList found = test.getElementsByTagName(kind);
        if (found.getLength() == 0) {
            return null;
        }
        Element element = (Element) found.item(0);
        String text = element.getAttribute("message");
        String said =
                (text.isBlank() ? element.getTextContent() : text)
                        .lines()
                        .map(String::strip)
                        .takeWhile(line -> !line.startsWith("at "))
                        .filter(line -> !line.isEmpty())
                        .collect(Collectors.joining(" "))
                        .replaceFirst("^org\\.opentest4j\\.\\w+: ", "")
                        .replaceFirst("^Assumption failed: ", "");
        return said.isEmpty()
                ? "no reason given"
                : said.substring(0, Math.min(said.length(), REASON_MAX));
    }

    private static String simple(String className) {
        return className.replaceFirst("^.*\\.", "").replaceFirst("\\$.*", "");
    }

    private List<String> reasons() {
        return skippedBy.entrySet().stream()
                .map(entry ->
                        "    not tested on this host: "
                                + entry.getKey()
                                + " ("
                                + String.join(", ", entry.getValue())
                                + ")")
                .toList();
    }

    private void print() {
        System.out.printf(
                "Tests: %d run, %d failed, %d skipped%n", run, failed.size(), skipped.size());
        failed.forEach(test -> System.out.println("  failed   " + test));
        skipped.forEach(test -> System.out.println("  skipped  " + test));
    }
}
