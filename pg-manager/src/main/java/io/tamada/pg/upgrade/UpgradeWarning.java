package io.tamada.pg.upgrade;

import io.tamada.ha.model.Finding;
import io.tamada.operations.protocol.MemberCheck;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/// A warning from a successful run of `pg_upgrade`.
///
/// @param report the name of the file to which the text refers; empty for none
/// @param objects the lines of that file
record UpgradeWarning(String text, String report, List<String> objects) {
    /// The title of a step is padded, and followed by its result.
    private static final Pattern STEP = Pattern.compile("\\S.*(?: ok| {2}(warning|notice))");

    /// The lines that end a warning without beginning a step.
    private static final Pattern BANNER =
            Pattern.compile(
                    "\\*Clusters are compatible\\*|Upgrade Complete|If pg_upgrade fails .*");

    private static final String UNICODE_REPORT = "unicode_dependent_rels.txt";

    /// The list of objects is limited, because the text is stored in the DCS.
    private static final int LIST_CHARS_MAX = 800;

    /// Finds the warnings and notices in the output, and reads the files that they name.
    ///
    /// @param directory the working directory of `pg_upgrade`
    static List<UpgradeWarning> parse(String output, Path directory) throws IOException {
        List<List<String>> blocks = new ArrayList<>();
        boolean inside = false;
        for (String line : output.lines().map(String::stripTrailing).toList()) {
            var step = STEP.matcher(line);
            if (step.matches()) {
                inside = step.group(1) != null;
                blocks.add(new ArrayList<>());
            } else if (line.startsWith("WARNING:")) {
                inside = false;
                blocks.add(List.of(line.substring("WARNING:".length())));
            } else if (BANNER.matcher(line).matches()) {
                inside = false;
            } else if (inside && !line.isEmpty()) {
                blocks.getLast().add(line);
            }
        }
        List<UpgradeWarning> warnings = new ArrayList<>();
        for (List<String> block : blocks) {
            if (!block.isEmpty()) {
                warnings.add(of(block, directory));
            }
        }
        return warnings;
    }

    private static UpgradeWarning of(List<String> lines, Path directory) throws IOException {
        List<String> text = new ArrayList<>();
        String report = "";
        List<String> objects = List.of();
        for (String line : lines) {
            Path file = line.matches(" +.*\\.(txt|sql)") ? directory.resolve(line.strip()) : null;
            if (file != null && Files.isRegularFile(file)) {
                report = file.getFileName().toString();
                // The names have the encodings of their databases.
                objects =
                        new String(Files.readAllBytes(file), StandardCharsets.UTF_8)
                                .lines()
                                .map(String::strip)
                                .toList();
                text.add(report);
            } else {
                text.add(line.strip());
            }
        }
        return new UpgradeWarning(String.join(" ", text), report, objects);
    }

    /// Returns the warning with all its objects, for the log.
    String fullText() {
        return text + (objects.isEmpty() ? "" : "\n" + String.join("\n", objects));
    }

    /// Returns the warning as a finding. It lists the objects, because the operator never sees the
    /// file.
    Finding finding() {
        String list = String.join(" ", objects).replaceAll("\\(oid=\\d+\\) ", "");
        if (list.length() > LIST_CHARS_MAX) {
            list =
                    list.substring(0, Math.max(0, list.lastIndexOf(' ', LIST_CHARS_MAX)))
                            + " and more, which the leader's log names";
        }
        return report.equals(UNICODE_REPORT)
                ? MemberCheck.AFTERWARDS.finding(
                        "the new version has another version of Unicode, so these relations can give wrong results or admit duplicates: "
                                + list,
                        "right after the upgrade, REINDEX these indexes, refresh these materialized views, and check the constraints and partitions of these tables")
                : MemberCheck.AFTERWARDS.finding(
                        ("pg_upgrade warns: " + text + " " + list).strip(),
                        "see the release notes of the new version");
    }
}
