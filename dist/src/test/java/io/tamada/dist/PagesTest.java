package io.tamada.dist;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// Each block of commands in the documentation says what tests it. The line above it is either
/// `<!-- run by NAME -->`, which names a test or a program of `dev/`, or `<!-- not run: REASON
/// -->`.
class PagesTest {

    /// Their commands come from the programs' own help.
    private static final Set<String> GENERATED =
            Set.of("reference/tamadactl.md", "reference/rest.md");

    private static final Set<String> COMMANDS = Set.of("sh", "sql");

    /// In a block that names no language.
    private static final Pattern COMMAND =
            Pattern.compile("(?m)^ *(tamada\\w*|systemctl|psql|apt) ");

    private static final Pattern RUN = Pattern.compile("run by ([\\w/-]+)");
    private static final Pattern NOT_RUN = Pattern.compile("not run: \\S.*");

    @Test
    void each_command_is_run_or_says_why_not() throws IOException {
        Set<String> runners =
                SourceTree.files(
                                SourceTree.TOP,
                                name -> name.endsWith("Test.java") || name.startsWith("dev/"))
                        .stream()
                        .map(SourceTree::name)
                        .map(name -> name.replaceFirst("^.*/(\\w+)\\.java$", "$1"))
                        .collect(Collectors.toSet());
        List<String> silent = new ArrayList<>();
        try (Stream<Path> pages = Files.walk(Page.FOLDER)) {
            for (Path file :
                    pages.filter(path -> path.toString().endsWith(".md")).sorted().toList()) {
                Page page = new Page(Page.FOLDER.relativize(file).toString());
                if (!GENERATED.contains(page.name())) {
                    page.blocks().stream()
                            .filter(PagesTest::hasCommands)
                            .filter(block -> !tells(block.comment(), runners))
                            .forEach(block -> silent.add(page.name() + ": " + block.heading()));
                }
            }
        }
        assertThat(silent).isEmpty();
    }

    /// A reader cannot look these up. The comments above the blocks are not shown.
    @Test
    void the_guides_name_no_test_class() throws IOException {
        Pattern name = Pattern.compile("`[A-Z]\\w+Test`");
        try (Stream<Path> pages = Files.list(Page.FOLDER)) {
            assertThat(pages.filter(Files::isRegularFile))
                    .allSatisfy(page ->
                            assertThat(SourceTree.text(page))
                                    .as("%s", page)
                                    .doesNotContainPattern(name));
        }
    }

    private static boolean hasCommands(Page.Block block) {
        return block.language().isEmpty()
                ? COMMAND.matcher(block.text()).find()
                : COMMANDS.contains(block.language());
    }

    private static boolean tells(@Nullable String comment, Set<String> runners) {
        if (comment == null) {
            return false;
        }
        Matcher run = RUN.matcher(comment);
        return run.matches() ? runners.contains(run.group(1)) : NOT_RUN.matcher(comment).matches();
    }
}
