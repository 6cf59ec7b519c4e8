package io.tamada.dist;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.rest.internal.ProductVersion;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Every shipped library is listed with its license text, and its own license and NOTICE files are
/// passed on. The packages and the image are copies of the distribution.
class NoticesTest {

    private static final Pattern LISTED = Pattern.compile("(?m)^(\\S+\\.jar)$");
    private static final Pattern LEGAL = Pattern.compile("(?i)licen[cs]e|notice|copying|copyright");

    @Test
    void the_distribution_covers_every_library() throws IOException {
        String notices = Files.readString(Shipped.HOME.resolve("THIRD-PARTY.txt"));

        assertThat(LISTED.matcher(notices).results().map(found -> found.group(1)))
                .containsExactlyInAnyOrderElementsOf(
                        libraries().stream().map(NoticesTest::name).toList());
        for (Path library : libraries()) {
            assertHasLicenseText(library, notices);
            Path directory =
                    Shipped.HOME.resolve("licenses").resolve(name(library).replace(".jar", ""));
            legalFiles(library)
                    .forEach((file, text) ->
                            assertThat(directory.resolve(file)).hasBinaryContent(text));
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "agent-cli",
                "ctl-cli",
                "dcs-raft",
                "dcs-etcd",
                "dcs-consul",
                "dcs-zookeeper",
                "dcs-kubernetes"
            })
    void a_standalone_jar_covers_the_libraries_in_it(String module) throws IOException {
        Path jar =
                Path.of(
                        "..",
                        module,
                        "target",
                        "tamada-%s-%s-standalone.jar".formatted(module, ProductVersion.OWN));
        String notices =
                text(
                        Shipped.entries(jar, "META-INF/THIRD-PARTY.txt"::equals),
                        "META-INF/THIRD-PARTY.txt");
        Map<String, byte[]> passedOn = legalFiles(jar);
        Set<String> unclaimed = classes(jar);
        unclaimed.removeIf(name -> name.startsWith("io/tamada/"));

        for (Path library : libraries()) {
            if (notices.contains("\n" + name(library) + "\n")) {
                unclaimed.removeAll(classes(library));
                assertHasLicenseText(library, notices);
                legalFiles(library)
                        .forEach((file, own) ->
                                assertThat(text(passedOn, file).contains(new String(own, UTF_8)))
                                        .as("%s of %s is passed on", file, name(library))
                                        .isTrue());
            }
        }
        assertThat(unclaimed).as("classes of libraries that are not listed").isEmpty();
    }

    private static void assertHasLicenseText(Path library, String notices) throws IOException {
        boolean apache =
                notices.contains("\n" + name(library) + "\n    License:  Apache-2.0\n")
                        && notices.contains("END OF TERMS AND CONDITIONS");
        boolean inJar = legalFiles(library).keySet().stream().anyMatch(f -> f.contains("LICENSE"));
        assertThat(apache || inJar || notices.contains("\nFor " + name(library) + "\n"))
                .as("%s has a license text; add one to third-party.ftl", name(library))
                .isTrue();
    }

    private static List<Path> libraries() throws IOException {
        return Shipped.jars().stream().filter(jar -> !name(jar).startsWith("tamada-")).toList();
    }

    private static Map<String, byte[]> legalFiles(Path jar) throws IOException {
        return Shipped.entries(jar, name -> !name.endsWith(".class") && LEGAL.matcher(name).find());
    }

    private static Set<String> classes(Path jar) throws IOException {
        try (ZipFile zip = new ZipFile(jar.toFile())) {
            return zip.stream()
                    .map(ZipEntry::getName)
                    .filter(name -> name.endsWith(".class"))
                    .collect(Collectors.toCollection(HashSet::new));
        }
    }

    private static String text(Map<String, byte[]> files, String name) {
        return new String(files.getOrDefault(name, new byte[0]), UTF_8);
    }

    private static String name(Path jar) {
        return String.valueOf(jar.getFileName());
    }
}
