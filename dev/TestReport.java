import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.classfile.Annotation;
import java.lang.classfile.AnnotationValue;
import java.lang.classfile.Attributes;
import java.lang.classfile.ClassFile;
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
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;

/// Summarizes the Surefire reports of all modules: the totals, and the name and reason of every
/// failed or skipped test.
///
/// Run it as a source file: `java dev/TestReport.java DIRECTORY [--all] [--full] [MAVEN OPTION...]`.
/// Exits with 1 if a test failed, no test ran, or a test class has no report because its JVM exited
/// early. `--all` also expects reports from modules that have none, and `--full` from classes tagged
/// `full`. After `-Dtest=`, only the classes that it names without wildcards must have a report.
///
/// Writes the failures to `target/failed.txt` and the skip reasons to `target/skipped.txt` in the
/// directory. The files are empty if there are none.
class TestReport {
    private static final int REASON_MAX = 400;
    private static final String SELECTION = "-Dtest=";

    private int run;
    private final List<String> failed = new ArrayList<>();
    private final List<String> skipped = new ArrayList<>();

    /// The classes with skipped tests, by reason.
    private final Map<String, Set<String>> skippedBy = new TreeMap<>();

    public static void main(String[] arguments) throws Exception {
        Path top = Path.of(arguments[0]);
        TestReport report = new TestReport();
        for (Path file : reports(top)) {
            report.read(file);
        }
        report.findUnreported(top, List.of(arguments));
        report.print();
        Path target = Files.createDirectories(top.resolve("target"));
        Files.write(target.resolve("failed.txt"), report.failed.stream().map(test -> "  " + test).toList());
        Files.write(target.resolve("skipped.txt"), report.reasons());
        System.exit(report.failed.isEmpty() && report.run > 0 ? 0 : 1);
    }

    private static List<Path> reports(Path top) throws IOException {
        List<Path> found = new ArrayList<>();
        if (Files.isDirectory(top.resolve("examples"))) {
            found.addAll(reports(top.resolve("testing")));
            found.addAll(reports(top.resolve("examples")));
        }
        try (var modules = Files.newDirectoryStream(top, Files::isDirectory)) {
            for (Path module : modules) {
                Path directory = module.resolve("target/surefire-reports");
                if (Files.isDirectory(directory)) {
                    try (var files = Files.newDirectoryStream(directory, "TEST-*.xml")) {
                        files.forEach(found::add);
                    }
                }
            }
        }
        found.sort(null);
        return found;
    }

    /// Counts each test class without a report as failed.
    private void findUnreported(Path top, List<String> options) throws IOException {
        boolean all = options.contains("--all");
        boolean full = options.contains("--full");
        try (var modules = Files.newDirectoryStream(top, module -> Files.isDirectory(module.resolve("target/test-classes")))) {
            for (Path module : modules) {
                Path reports = module.resolve("target/surefire-reports");
                if (all || Files.isDirectory(reports)) {
                    testClasses(module.resolve("target/test-classes")).stream()
                            .filter(name -> isSelected(name, options))
                            .filter(name -> full || !isTaggedFull(module, name))
                            .filter(name -> !Files.exists(reports.resolve("TEST-" + name + ".xml")))
                            .forEach(name -> failed.add(name + ": did not finish (no Surefire report)"));
                }
            }
        }
    }

    private static boolean isSelected(String className, List<String> options) {
        List<String> named =
                options.stream()
                        .filter(option -> option.startsWith(SELECTION))
                        .flatMap(option -> Stream.of(option.substring(SELECTION.length()).split(",")))
                        .map(test -> test.strip().replaceFirst("#.*", ""))
                        .toList();
        return named.isEmpty() || named.contains(className) || named.contains(simple(className));
    }

    private static boolean isTaggedFull(Path module, String className) {
        try {
            Path file = module.resolve("target/test-classes/" + className.replace('.', '/') + ".class");
            return ClassFile.of().parse(file).findAttribute(Attributes.runtimeVisibleAnnotations()).stream()
                    .flatMap(attribute -> attribute.annotations().stream())
                    .anyMatch(TestReport::isFullTag);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// The compiler wraps several tags in one `@Tags`.
    private static boolean isFullTag(Annotation annotation) {
        return annotation.className().stringValue().startsWith("Lorg/junit/jupiter/api/Tag")
                && switch (annotation.elements().getFirst().value()) {
                    case AnnotationValue.OfString tag -> tag.stringValue().equals("full");
                    case AnnotationValue.OfArray tags ->
                        tags.values().stream().anyMatch(tag -> isFullTag(((AnnotationValue.OfAnnotation) tag).annotation()));
                    default -> false;
                };
    }

    private static List<String> testClasses(Path folder) throws IOException {
        try (var files = Files.walk(folder)) {
            return files.map(file -> folder.relativize(file).toString())
                    .filter(name -> name.endsWith("Test.class") && !name.contains("$"))
                    .map(name -> name.replace('/', '.').replaceFirst("\\.class$", ""))
                    .sorted()
                    .toList();
        }
    }

    private void read(Path file) throws Exception {
        NodeList cases =
                DocumentBuilderFactory.newDefaultInstance()
                        .newDocumentBuilder()
                        .parse(file.toFile())
                        .getElementsByTagName("testcase");
        for (int i = 0; i < cases.getLength(); i++) {
            Element test = (Element) cases.item(i);
            String name = test.getAttribute("classname") + "." + test.getAttribute("name");
            String skipReason = reason(test, "skipped");
            String failure = reason(test, "failure");
            String error = reason(test, "error");
            if (skipReason != null) {
                skipped.add(name + ": " + skipReason);
                skippedBy.computeIfAbsent(skipReason, _ -> new TreeSet<>()).add(simple(test.getAttribute("classname")));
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
    private static String reason(Element test, String kind) {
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
        return said.isEmpty() ? "no reason given" : said.substring(0, Math.min(said.length(), REASON_MAX));
    }

    private static String simple(String className) {
        return className.replaceFirst("^.*\\.", "").replaceFirst("\\$.*", "");
    }

    private List<String> reasons() {
        return skippedBy.entrySet().stream()
                .map(entry -> "  " + entry.getKey() + " (" + String.join(", ", entry.getValue()) + ")")
                .toList();
    }

    private void print() {
        System.out.printf("Tests: %d run, %d failed, %d skipped%n", run, failed.size(), skipped.size());
        failed.forEach(test -> System.out.println("  failed   " + test));
        skipped.forEach(test -> System.out.println("  skipped  " + test));
    }
}
