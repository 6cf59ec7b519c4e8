package io.tamada.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import picocli.CommandLine.MissingParameterException;
import picocli.CommandLine.ParameterException;

/// Every `tamadactl` command line in the documentation is valid.
class DocumentedCommandsTest {

    /// In code, up to the end of the command: of the line, of the code, or where another begins.
    private static final Pattern CALL =
            Pattern.compile("(?:^|[`/ ])tamadactl ([^`\\n|&;>]*)", Pattern.MULTILINE);

    private static final Pattern WORD = Pattern.compile("'([^']*)'|\"([^\"]*)\"|(\\S+)");
    private static final Pattern CODE = Pattern.compile("(?s)```sh\\n(.*?)```|`([^`\\n]+)`");

    private static final Path TOP = Path.of("..").toAbsolutePath().normalize();

    @TempDir private Path home;

    @Test
    @Tag("slow")
    void every_documented_command_line_is_valid() throws IOException {
        List<String> wrong = new ArrayList<>();
        int calls = 0;
        for (Path document : documents()) {
            for (String call : calls(Files.readString(document))) {
                calls++;
                String problem = problem(call);
                if (problem != null) {
                    wrong.add(TOP.relativize(document) + ": tamadactl " + call + ": " + problem);
                }
            }
        }
        assertThat(wrong).isEmpty();
        assertThat(calls).isGreaterThan(50);
    }

    private static List<Path> documents() throws IOException {
        try (Stream<Path> files = Files.walk(TOP.resolve("docs"))) {
            return Stream.concat(
                            Stream.of(TOP.resolve("README.md")),
                            files.filter(file -> file.toString().endsWith(".md")))
                    .toList();
        }
    }

    private static List<String> calls(String text) {
        return CODE.matcher(text)
                .results()
                .map(code -> code.group(1) != null ? code.group(1) : code.group(2))
                .flatMap(code -> CALL.matcher(code).results())
                .map(call -> call.group(1).replaceFirst("\\s+#.*", "").strip())
                .filter(call -> !call.isEmpty())
                .toList();
    }

    /// What the program would say; null when nothing. What a sentence leaves out is no mistake.
    private @Nullable String problem(String call) {
        String[] words =
                WORD.matcher(call)
                        .results()
                        .map(DocumentedCommandsTest::word)
                        .toArray(String[]::new);
        try (CtlFixture bench = new CtlFixture(home)) {
            CommandLine line =
                    CtlMain.commandLine(new CtlMain(), new Ctl(bench.host(), new GlobalOptions()));
            Object _ = line.parseArgs(words);
            return null;
        } catch (MissingParameterException e) {
            return null;
        } catch (ParameterException e) {
            return e.getMessage();
        }
    }

    private static String word(MatchResult found) {
        return found.group().replaceAll("^(['\"])(.*)\\1$", "$2");
    }
}
