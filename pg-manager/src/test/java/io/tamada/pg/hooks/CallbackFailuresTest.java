package io.tamada.pg.hooks;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.Finding;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberRole;
import io.tamada.pg.Scripts;
import io.tamada.pg.hooks.Callbacks.Event;
import io.tamada.pg.os.CommandRunner;
import io.tamada.pg.settings.ServerSettings;
import io.tamada.testkit.internal.Eventually;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// When a callback raises an alarm, and what clears it.
class CallbackFailuresTest {

    private static final String FAILS = "sh -c 'echo secret; exit 3'";
    private static final String HANGS = "sh -c 'exec sleep 600'";
    private static final String ROLE_CHANGE_FAILED =
            "postgresql.callbacks.on_role_change exited with code 3";

    @TempDir private Path folder;
    private final Callbacks callbacks = new Callbacks(new CommandRunner());
    private final Map<String, String> commands = new HashMap<>();
    private int timeout = 600;

    private ServerSettings settings() {
        return ServerSettings.of(
                "test",
                MemberName.of("one"),
                ConfigDocument.of(
                        Map.of(
                                "data_dir",
                                folder.resolve("data").toString(),
                                "pg_ctl_timeout",
                                timeout,
                                "callbacks",
                                Map.copyOf(commands))),
                ConfigDocument.EMPTY);
    }

    private void call(String event, MemberRole role, String command) {
        commands.put(event, command);
        callbacks.call(settings(), Event.valueOf(event.toUpperCase(Locale.ROOT)), role);
    }

    private List<String> messages() {
        return callbacks.problems(settings()).stream().map(Finding::message).toList();
    }

    private void awaitAlarms(String... expected) {
        Eventually.await(
                "the alarms",
                () -> {
                    assertThat(messages()).containsExactly(expected);
                    return true;
                });
    }

    /// Returns a command that succeeds, and leaves its arguments in `calls`.
    private String recording() {
        return Scripts.write(folder, "record", "echo \"$@\" >>" + folder.resolve("calls"))
                .toString();
    }

    private void failRoleChange() {
        call("on_role_change", MemberRole.PROMOTED, FAILS);
        awaitAlarms(ROLE_CHANGE_FAILED);
    }

    @Test
    void a_nonzero_exit_code_is_an_alarm_until_the_next_role_is_announced() {
        failRoleChange();
        assertThat(callbacks.problems(settings()).getFirst().text())
                .endsWith("again with: tamadactl reload CLUSTER one")
                .doesNotContain("secret");

        call("on_stop", MemberRole.PRIMARY, HANGS);
        assertThat(messages()).containsExactly(ROLE_CHANGE_FAILED);
        call("on_start", MemberRole.PRIMARY, "true");
        awaitAlarms();
    }

    @Test
    void the_alarm_does_not_quote_a_command_that_cannot_be_started() {
        call("on_start", MemberRole.PRIMARY, "PASSWORD=secret /bin/true");
        awaitAlarms("postgresql.callbacks.on_start could not be started");
    }

    @Test
    void a_reload_or_restart_callback_clears_only_its_own_failure() {
        failRoleChange();
        for (String event : List.of("on_reload", "on_restart")) {
            call(event, MemberRole.PRIMARY, FAILS);
            awaitAlarms(
                    ROLE_CHANGE_FAILED, "postgresql.callbacks." + event + " exited with code 3");
            call(event, MemberRole.PRIMARY, "true");
            awaitAlarms(ROLE_CHANGE_FAILED);
        }
    }

    @Test
    void a_callback_that_the_next_one_kills_has_not_failed() {
        call("on_start", MemberRole.PRIMARY, HANGS);
        call("on_restart", MemberRole.PRIMARY, FAILS);
        awaitAlarms("postgresql.callbacks.on_restart exited with code 3");
    }

    @Test
    void a_timeout_outlasts_the_kill_and_a_hung_callback_can_be_repeated() {
        timeout = 1;
        call("on_start", MemberRole.PRIMARY, HANGS);
        awaitAlarms("postgresql.callbacks.on_start is still running after 1 seconds");
        call("on_restart", MemberRole.PRIMARY, "true");
        awaitAlarms("postgresql.callbacks.on_start timed out and was killed");

        call("on_start", MemberRole.PRIMARY, HANGS);
        awaitAlarms("postgresql.callbacks.on_start is still running after 1 seconds");
        commands.put("on_start", "true");
        callbacks.repeatFailed(settings());
        awaitAlarms();
    }

    @Test
    void a_failed_callback_is_repeated_with_its_present_command() {
        failRoleChange();
        callbacks.call(settings(), Event.ON_STOP, MemberRole.PRIMARY);
        callbacks.call(settings(), Event.ON_START, MemberRole.PRIMARY);
        commands.put("on_role_change", recording());

        callbacks.repeatFailed(settings());

        awaitAlarms();
        assertThat(folder.resolve("calls")).hasContent("on_role_change primary test");
    }

    @Test
    void a_callback_is_not_repeated_with_a_role_that_the_server_has_lost() {
        call("on_start", MemberRole.PRIMARY, FAILS);
        awaitAlarms("postgresql.callbacks.on_start exited with code 3");
        callbacks.call(settings(), Event.ON_ROLE_CHANGE, MemberRole.REPLICA);
        assertThat(callbacks.problems(settings()).getFirst().remedy()).contains("manually");
        // A command that cannot be started would raise the alarm at once.
        commands.put("on_start", folder.resolve("none").toString());

        callbacks.repeatFailed(settings());

        assertThat(messages()).isEmpty();
    }

    @Test
    void a_repetition_does_not_kill_a_newer_callback() throws Exception {
        failRoleChange();
        Path go = folder.resolve("go");
        String waits = "until [ -e %s ]; do sleep 0.05; done; exit 4".formatted(go);
        call("on_start", MemberRole.PRIMARY, Scripts.write(folder, "waits", waits).toString());

        callbacks.repeatFailed(settings());

        Files.createFile(go);
        awaitAlarms("postgresql.callbacks.on_start exited with code 4");
    }

    @Test
    void a_role_that_barmans_callback_skips_is_no_failure() throws Exception {
        failRoleChange();
        Path barman =
                Files.move(
                        Scripts.write(folder, "skips", "exit 1"), folder.resolve("patroni_barman"));
        call(
                "on_role_change",
                MemberRole.REPLICA,
                barman + " config-switch --switch-when promoted");
        awaitAlarms();

        call("on_role_change", MemberRole.REPLICA, barman + " recover");
        awaitAlarms("postgresql.callbacks.on_role_change exited with code 1");
    }
}
