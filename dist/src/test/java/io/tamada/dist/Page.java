package io.tamada.dist;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// A page of the documentation, whose commands a test follows.
///
/// @param name of a file in `docs/`
public record Page(String name) {

    static final Path FOLDER = Path.of("..", "docs");

    private static final Pattern PART =
            Pattern.compile(
                    "(?ms)^#+ ([^\\n]+)$"
                            + "|(?:^<!-- ([^\\n]*) -->\\n+)?^ *```(\\w*)\\n(.*?)^ *```$");
    private static final Pattern REMARK = Pattern.compile("(?m)(^| +)# .*$");

    /// What is set apart in a page to be copied.
    ///
    /// @param heading the one above it
    /// @param comment for those who write the page, right before it; null for none
    /// @param language `sh`, `yaml` …; empty when the page names none
    record Block(String heading, @Nullable String comment, String language, String text) {}

    List<Block> blocks() throws IOException {
        List<Block> blocks = new ArrayList<>();
        String heading = "";
        Matcher part = PART.matcher(Files.readString(FOLDER.resolve(name)));
        while (part.find()) {
            if (part.group(1) != null) {
                heading = part.group(1);
            } else {
                blocks.add(new Block(heading, part.group(2), part.group(3), part.group(4)));
            }
        }
        return blocks;
    }

    /// What is to be typed below a heading, a command each, without the remarks behind them.
    public List<String> commands(String heading) throws IOException {
        return REMARK.matcher(text(heading, "sh"))
                .replaceAll("")
                .replaceAll("\\\\\\n *", "")
                .lines()
                .filter(line -> !line.isBlank())
                .toList();
    }

    /// What is to be told to PostgreSQL below a heading.
    public String statements(String heading) throws IOException {
        return text(heading, "sql");
    }

    /// What is to be set below a heading, in YAML.
    public String settings(String heading) throws IOException {
        return text(heading, "yaml");
    }

    /// The configuration file of another program below a heading.
    public String ini(String heading) throws IOException {
        return text(heading, "ini");
    }

    /// Empty when there is none.
    private String text(String heading, String language) throws IOException {
        return blocks().stream()
                .filter(block -> block.heading().equals(heading))
                .filter(block -> block.language().equals(language))
                .map(Block::text)
                .collect(Collectors.joining());
    }
}
