package io.tamada.pg.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.model.PendingRestart;
import io.tamada.ha.port.TaskResult;
import io.tamada.pg.config.ConfigPlan.Failure;
import io.tamada.pg.config.ConfigPlan.Selection;
import io.tamada.pg.config.ConfigPlan.Step;
import io.tamada.pg.server.StartRecord;
import io.tamada.pg.server.StartRecord.Fallback;
import io.tamada.pg.settings.ServerConfig;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A configuration is written as `name=value` pairs.
class ConfigPlanTest {

    private static final Set<String> STARTUP_ONLY =
            Set.of(
                    "shared_buffers",
                    "huge_pages",
                    "archive_mode",
                    "wal_log_hints",
                    "hba_file",
                    "port");

    private static ServerConfig config(String pairs) {
        return new ServerConfig(
                words(pairs).stream()
                        .map(pair -> pair.split("=", 2))
                        .collect(Collectors.toMap(pair -> pair[0], pair -> pair[1])),
                null,
                null,
                null,
                null);
    }

    private static List<String> words(String text) {
        return Stream.of(text.split(" ", -1)).filter(word -> !word.isEmpty()).toList();
    }

    /// A server that last ran with small buffers, and has fallen back from huge ones.
    private static StartRecord fallenBack() {
        return new StartRecord(
                config("shared_buffers=1GB work_mem=1MB"),
                new Fallback(
                        config("shared_buffers=1TB work_mem=1MB"),
                        Set.of("shared_buffers"),
                        "FATAL: memory"));
    }

    private static Failure failure(String accepted, @Nullable StartRecord last, String error) {
        return new Failure(
                ConfigPlan.afterTrial(config(accepted), config(accepted), last),
                new TaskResult.Failed(error, true));
    }

    private static String described(Step step) {
        return switch (step) {
            case Step.Repeat() -> "repeat";
            case Step.FallBack(Fallback fallback) ->
                    "restore " + String.join(" ", fallback.settings());
            case Step.GiveUp(TaskResult.Failed result) -> "report " + result.problem();
        };
    }

    @ParameterizedTest
    @CsvSource({
        "false, false, WHEN_READY",
        "false, true, WHEN_READY",
        "true, false, AFTER_TRIAL",
        "true, true, RELOAD"
    })
    void only_tried_settings_reach_a_running_server(
            boolean ready, boolean tried, ConfigPlan.Change expected) {
        assertThat(ConfigPlan.onChange(ready, tried)).isEqualTo(expected);
    }

    @Test
    void untried_settings_wait_unless_the_server_has_never_run() {
        ServerConfig wanted = config("work_mem=2MB ssl=on port=2");

        assertThat(ConfigPlan.beforeTrial(wanted, config("work_mem=1MB port=1")).config())
                .isEqualTo(config("work_mem=1MB port=2"));
        assertThat(ConfigPlan.beforeTrial(wanted, null).config()).isEqualTo(wanted);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    # wanted                        | accepted                        | written                         | withheld           | falls back
                    shared_buffers=1TB work_mem=2MB | shared_buffers=1TB work_mem=2MB | shared_buffers=1GB work_mem=2MB | shared_buffers     | true
                    shared_buffers=1TB ssl=on       | shared_buffers=1TB              | shared_buffers=1GB              | shared_buffers ssl | true
                    shared_buffers=2GB              | shared_buffers=2GB              | shared_buffers=2GB              | ''                 | false
                    shared_buffers=2GB ssl=on       | shared_buffers=2GB              | shared_buffers=2GB              | ssl                | false
                    ''                              | ''                              | ''                              | ''                 | false
                    """)
    void a_fallback_lasts_until_its_setting_changes(
            String wanted, String accepted, String written, String withheld, boolean fallsBack) {
        Selection write = ConfigPlan.afterTrial(config(wanted), config(accepted), fallenBack());

        assertThat(write.config()).isEqualTo(config(written));
        assertThat(write.withheld()).containsExactlyElementsOf(words(withheld));
        assertThat(write.fallback() != null).isEqualTo(fallsBack);
    }

    @Test
    void a_pending_value_is_not_in_effect() {
        ServerConfig wanted = config("shared_buffers=1TB huge_pages=on work_mem=2MB");
        PendingRestart pending =
                new PendingRestart(
                        Map.of(
                                "huge_pages", new PendingRestart.Change("try", "on"),
                                "shared_buffers", new PendingRestart.Change("1024MB", "1TB"),
                                "restore_command", new PendingRestart.Change("?", "?")));

        assertThat(
                        ConfigPlan.inEffect(
                                ConfigPlan.afterTrial(wanted, wanted, fallenBack()), pending))
                .isEqualTo(config("shared_buffers=1GB huge_pages=try work_mem=2MB"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    # new values                       | errors                     | next step
                    shared_buffers=1TB                 | FATAL:a                    | repeat
                    shared_buffers=1TB                 | FATAL:a FATAL:a            | restore shared_buffers
                    shared_buffers=1TB                 | PANIC:key1 PANIC:key2      | restore shared_buffers
                    shared_buffers=1TB huge_pages=on   | FATAL:a FATAL:a            | restore huge_pages shared_buffers
                    shared_buffers=1TB work_mem=2MB    | FATAL:a FATAL:a            | restore shared_buffers
                    shared_buffers=1TB archive_mode=on | FATAL:a FATAL:a            | restore shared_buffers
                    shared_buffers=1TB                 | FATAL:a FATAL:b            | report FATAL:b
                    shared_buffers=1TB                 | FATAL:a killed             | report killed
                    shared_buffers=1TB                 | killed                     | report killed
                    shared_buffers=1TB                 | FATAL:a1 FATAL:a2 FATAL:a3 | report FATAL:a2
                    ''                                 | FATAL:a                    | report FATAL:a
                    work_mem=2MB ssl=on my.own=1       | FATAL:a                    | report FATAL:a
                    wal_log_hints=on hba_file=x port=2 | FATAL:a                    | report FATAL:a
                    """)
    void a_fallback_needs_the_same_error_twice_and_restores_only_harmless_parameters(
            String accepted, String errors, String expected) {
        StartRecord last = new StartRecord(config(""), null);
        List<Failure> failures =
                words(errors).stream().map(error -> failure(accepted, last, error)).toList();

        assertThat(described(ConfigPlan.afterFailure(failures, last, STARTUP_ONLY)))
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    # first attempt                  | second attempt                   | next step
                    shared_buffers=1TB huge_pages=on | shared_buffers=1TB huge_pages=on | restore huge_pages shared_buffers
                    shared_buffers=1TB               | shared_buffers=1TB               | report FATAL:a
                    shared_buffers=2TB               | shared_buffers=3TB               | report FATAL:a
                    """)
    void a_fallback_is_extended_only_by_settings_that_failed_twice(
            String first, String second, String expected) {
        StartRecord last = fallenBack();
        List<Failure> failures =
                List.of(failure(first, last, "FATAL:a"), failure(second, last, "FATAL:a"));

        assertThat(described(ConfigPlan.afterFailure(failures, last, STARTUP_ONLY)))
                .isEqualTo(expected);
    }

    @Test
    void nothing_is_restored_without_evidence() {
        StartRecord last = new StartRecord(config(""), null);
        Failure failure = failure("shared_buffers=1TB", last, "FATAL:a");
        Step giveUp = new Step.GiveUp(failure.result());

        assertThat(ConfigPlan.afterFailure(List.of(failure), null, STARTUP_ONLY)).isEqualTo(giveUp);
        assertThat(ConfigPlan.afterFailure(List.of(failure), last, Set.of())).isEqualTo(giveUp);
        assertThat(
                        ConfigPlan.afterFailure(
                                List.of(new Failure(null, failure.result())), last, STARTUP_ONLY))
                .isEqualTo(giveUp);
    }
}
