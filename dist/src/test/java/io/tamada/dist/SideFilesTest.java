package io.tamada.dist;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.pg.internal.SideFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// [SideFile] is the only list of the agent's files. After a change, rewrite the manual's table
/// with `-Dscenarios.rewrite`.
class SideFilesTest {

    private static final String HEAD =
            "| File | Content | Clone | Rewind | Restore | Major upgrade |\n";

    /// The classes that name a file without being its owner. They only read it, or leave the change
    /// to the owner.
    private static final Map<SideFile, Set<String>> OTHER_USERS =
            Map.of(
                    SideFile.CONFIGURATION_MODES, Set.of("SourceFiles"),
                    SideFile.DYNAMIC_COPY,
                            Set.of(
                                    "ConfigFiles",
                                    "DynamicConfigCache",
                                    "NodeChecks",
                                    "NodeWiring",
                                    "PostgresSettings"),
                    SideFile.RESTORED_DYNAMIC_COPY, Set.of("ServerCondition", "SlotRecordFile"),
                    SideFile.UPGRADE_WORK, Set.of("Volume"),
                    SideFile.COPY_MARK, Set.of("BackupLabel"),
                    SideFile.IN_THE_WAY, Set.of("DataRemoval"),
                    SideFile.FAILED_BOOTSTRAP, Set.of("DataRemoval"),
                    SideFile.ROLLED_BACK, Set.of("RolledBackData", "Volume"),
                    SideFile.RETIRED, Set.of("OldData"),
                    SideFile.OLD_VERSIONS_WAL, Set.of("OldData"));

    private final Map<String, String> classes = classes();

    /// Returns the code of a member by the name of each class, without the catalogue.
    private static Map<String, String> classes() {
        Map<String, String> all = new TreeMap<>();
        for (String module : List.of("pg-manager", "node")) {
            for (Path file :
                    SourceTree.files(
                            SourceTree.TOP.resolve(module + "/src/main/java"),
                            name -> name.endsWith(".java"))) {
                all.merge(
                        file.getFileName().toString().replace(".java", ""),
                        SourceTree.withoutComments(SourceTree.text(file)),
                        String::concat);
            }
        }
        all.remove("SideFile");
        return all;
    }

    private List<String> classesWith(String regex) {
        Pattern wanted = Pattern.compile(regex);
        return classes.keySet().stream()
                .filter(name -> wanted.matcher(classes.get(name)).find())
                .toList();
    }

    @Test
    void only_its_owner_and_the_listed_classes_use_a_file() {
        for (SideFile file : SideFile.values()) {
            Set<String> allowed = new HashSet<>(OTHER_USERS.getOrDefault(file, Set.of()));
            allowed.add(file.owner());
            assertThat(classes.keySet()).as("the owner of %s", file).contains(file.owner());
            assertThat(classesWith("SideFile\\s*\\." + file + "\\b"))
                    .as("users of %s", file)
                    .isSubsetOf(allowed);
        }
    }

    @Test
    void no_other_class_contains_the_name_of_a_side_file() {
        // Many files that are not ours end like this.
        Set<String> common = Set.of(".log", ".journal");
        for (SideFile file : SideFile.values()) {
            if (!common.contains(file.fileName())) {
                assertThat(classesWith("[\"/]" + Pattern.quote(file.fileName("")) + "\""))
                        .as("classes that spell %s", file.pattern())
                        .isEmpty();
            }
        }
    }

    @Test
    void the_manual_lists_every_file() throws IOException {
        Path page = SourceTree.TOP.resolve("docs/reference/files.md");
        String text = Files.readString(page);
        int start = text.indexOf(HEAD);
        int end = text.indexOf("\n\n", start) + 1;
        if (System.getProperty("scenarios.rewrite") != null) {
            Files.writeString(page, text.substring(0, start) + table() + text.substring(end));
        } else {
            assertThat(text.substring(start, end)).isEqualTo(table());
        }
    }

    private static String table() {
        StringBuilder table = new StringBuilder(HEAD).append("|---|---|---|---|---|---|\n");
        for (SideFile.Place place : SideFile.Place.values()) {
            table.append("| **").append(heading(place)).append("** | | | | | |\n");
            Stream.of(SideFile.values())
                    .filter(file -> file.place() == place)
                    .map(SideFilesTest::row)
                    .forEach(table::append);
        }
        return table.toString();
    }

    private static String heading(SideFile.Place place) {
        return switch (place) {
            case INSIDE -> "In the data directory";
            case TEMPORARY -> "Left there by a killed agent, and ignored";
            case BESIDE -> "Beside the data, WAL or tablespace directory";
            case SET_ASIDE -> "Beside them, until you delete it";
        };
    }

    static String name(SideFile file) {
        return switch (file.place()) {
            case INSIDE, TEMPORARY -> file.pattern();
            case BESIDE, SET_ASIDE -> "DIR" + file.pattern();
        };
    }

    private static String row(SideFile file) {
        SideFile.Fates fates = file.fates();
        String cells =
                fates == null
                        ? " | | | |"
                        : Stream.of(
                                        fates.cloning(),
                                        fates.rewind(),
                                        fates.restore(),
                                        fates.upgrade())
                                .map(fate -> " " + fate.name().toLowerCase(Locale.ROOT) + " |")
                                .collect(Collectors.joining());
        return "| `%s` | %s |%s\n".formatted(name(file), file.content(), cells);
    }
}
