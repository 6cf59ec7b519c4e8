package io.tamada.pg.config.file;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.limits.Input;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.MemberName;
import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.hba.AccessLine;
import io.tamada.pg.hba.HbaRules;
import io.tamada.pg.settings.ServerSettings;
import io.tamada.pg.settings.ShellWords;
import io.tamada.pg.sql.ConnInfo;
import io.tamada.pg.sql.Pgpass;
import io.tamada.pg.sql.RequiredStandbys;
import io.tamada.testkit.internal.AtLimit;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The parsers of PostgreSQL's files and of their values handle input of the maximum size.
@Tag("slow")
class TextAtLimitTest {

    /// Enough to show recursion and backtracking. Only memory needs a file of the largest size.
    private static final int SYNTAX_BYTES = 150_000;

    /// The longest line of YAML, and the largest dynamic configuration.
    private static final int VALUE_BYTES = 500_000;

    /// A file of these reaches the limits on bytes and on lines at once.
    private static final String RULE = "host all \"a\",+b 10.0.0.0/8 md5 # abcdef\n";

    @Test
    void input_at_the_size_limit_is_parsed_within_the_launchers_stack_and_heap(
            @TempDir Path directory) throws Exception {
        AtLimit.run(TextAtLimitTest.class, directory);
    }

    public static void main(String[] arguments) throws Exception {
        DataDirectory data =
                new DataDirectory(Files.createDirectories(Path.of(arguments[0], "data")));
        Map<String, String> section =
                Map.of(
                        "listen",
                        "127.0.0.1:1",
                        "data_dir",
                        data.root().toString(),
                        "config_dir",
                        arguments[0]);
        ServerSettings settings =
                ServerSettings.of(
                        "s", MemberName.of("a"), ConfigDocument.of(section), ConfigDocument.EMPTY);
        ConfigFiles files = new ConfigFiles(() -> settings, data);
        accessRules(files);
        parameters(files, data);
        values();
        Path passwords = data.file("pgpass");
        AtLimit.check(
                VALUE_BYTES,
                "%s",
                List.of(":", "\\:", "a", "*:"),
                text -> Pgpass.hasPassword(Files.writeString(passwords, text), "app"));
    }

    private static void accessRules(ConfigFiles files) throws Exception {
        AtLimit.Parser admits =
                text -> {
                    Files.writeString(files.hba(), text);
                    assertThat(
                                    HbaRules.of(files.activeHba())
                                            .evaluate("db", "app", "10.0.0.1", false))
                            .isEqualTo(HbaRules.HbaVerdict.PASSWORD);
                };
        String frame = "host all %s\"app\" 10.0.0.0/8 md5\n";
        AtLimit.each(Input.BYTES_MAX, frame, List.of("\"a\","), admits);
        AtLimit.each(Input.BYTES_MAX, "%s", List.of(RULE), admits);
        AtLimit.check(SYNTAX_BYTES, frame, List.of("a,", "\"#\", ", "\"\"\"a\"a,,"), admits);
        AtLimit.check(
                SYNTAX_BYTES,
                "host %s",
                List.of("a ", " ", ",", "\"", "#", "\\\n", "a\n"),
                text -> {
                    Files.writeString(files.hba(), text);
                    assertThat(HbaRules.of(files.activeHba()).rules())
                            .anyMatch(rule -> rule.method().equals("unknown"));
                    assertThat(AccessLine.in(files.activeHba(), true).getFirst().compact())
                            .startsWith("host");
                });
    }

    private static void parameters(ConfigFiles files, DataDirectory data) throws Exception {
        AtLimit.Parser restored =
                text -> {
                    Files.writeString(data.file("postgresql.conf.backup"), text);
                    new ConfigFileWriter(files).restoreBackups();
                    assertThat(files.writtenByAnyAgent("b")).isNotEmpty();
                    Files.move(
                            files.conf(),
                            data.file("postgresql.auto.conf"),
                            StandardCopyOption.REPLACE_EXISTING);
                    assertThat(new AutoConf(data).setsAny(Set.of("b"))).isTrue();
                };
        String frame = "include 'a'\nb = '%s'\n";
        AtLimit.each(Input.BYTES_MAX, frame, List.of("archive''s "), restored);
        AtLimit.check(
                SYNTAX_BYTES,
                frame,
                List.of("''", "\\\\", " ", "secret", "://a:", "\r", "--pass"),
                restored);
    }

    private static void values() throws Exception {
        AtLimit.check(
                VALUE_BYTES,
                "a='%s'",
                List.of("\\'", "a", " ", "' connect_timeout=1 a='"),
                text ->
                        assertThat(ConnInfo.value(ConnInfo.withoutKeepalives(text), "a"))
                                .isNotNull());
        AtLimit.check(
                VALUE_BYTES,
                "a %s",
                List.of("''", "\"\\\"\"", "a ", "\\ "),
                text -> assertThat(ShellWords.split(text)).startsWith("a"));
        AtLimit.check(
                VALUE_BYTES,
                "%sa",
                List.of(" ", "\"\"", "\"", "a,", "1 (", ")"),
                text -> assertThat(RequiredStandbys.parse(text).names()).isNotEmpty());
    }
}
