package io.tamada.pg.hooks;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberRole;
import io.tamada.pg.Scripts;
import io.tamada.pg.TestServer;
import io.tamada.pg.hooks.Callbacks.Event;
import io.tamada.pg.os.CommandRunner;
import io.tamada.pg.os.OsProcess;
import io.tamada.pg.settings.ServerSettings;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Which commands run when events come faster than their commands end.
class CallbacksTest {

    @TempDir private Path folder;
    private final Callbacks callbacks = new Callbacks(new CommandRunner());
    private ServerSettings settings;

    /// Each command notes that it began; `on_start` and `on_reload` then hang in a child of theirs.
    @BeforeEach
    void scripts() {
        String quick = Scripts.write(folder, "quick", "echo \"$@\" >>" + log()).toString();
        String slow =
                Scripts.write(
                                folder,
                                "slow",
                                "sleep 600 & echo $! >%s/$1; echo \"$@\" >>%s; wait"
                                        .formatted(folder, log()))
                        .toString();
        settings =
                ServerSettings.of(
                        "test",
                        MemberName.of("one"),
                        ConfigDocument.of(
                                Map.of(
                                        "data_dir",
                                        folder.resolve("data").toString(),
                                        "callbacks",
                                        Map.of(
                                                "on_start", slow,
                                                "on_reload", slow,
                                                "on_restart", quick,
                                                "on_role_change", quick))),
                        ConfigDocument.EMPTY);
    }

    private Path log() {
        return folder.resolve("log");
    }

    private List<String> lines() {
        try {
            return Files.exists(log()) ? Files.readAllLines(log()) : List.of();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private OsProcess childOf(String event) throws IOException {
        long pid = Long.parseLong(Files.readString(folder.resolve(event)).strip());
        return Objects.requireNonNull(OsProcess.of(pid));
    }

    @Test
    void a_new_event_kills_the_running_callback_but_a_reload_does_not() throws IOException {
        callbacks.call(settings, Event.ON_START, MemberRole.REPLICA);
        callbacks.call(settings, Event.ON_RELOAD, MemberRole.REPLICA);
        TestServer.awaitTrue("both to begin", () -> lines().size() == 2);
        OsProcess start = childOf("on_start");
        OsProcess reload = childOf("on_reload");

        callbacks.call(settings, Event.ON_RESTART, MemberRole.REPLICA);
        callbacks.call(settings, Event.ON_ROLE_CHANGE, MemberRole.PROMOTED);

        TestServer.awaitTrue("the newest", () -> lines().contains("on_role_change primary test"));
        TestServer.awaitTrue("the end of the first one's child", () -> !start.isAlive());
        assertThat(reload.isAlive()).isTrue();
        callbacks.call(settings, Event.ON_RELOAD, MemberRole.PRIMARY);
        TestServer.awaitTrue("the next reload", () -> lines().contains("on_reload primary test"));
        TestServer.awaitTrue("the end of the reload before", () -> !reload.isAlive());
        CommandRunner.killTree(ProcessHandle.of(childOf("on_reload").pid()).orElseThrow());
    }

    /// The agent may end right after it.
    @Test
    void a_callback_is_started_before_the_call_returns() {
        callbacks.call(settings, Event.ON_START, MemberRole.REPLICA);
        List<ProcessHandle> begun =
                ProcessHandle.current()
                        .children()
                        .filter(child ->
                                child.info().commandLine().orElse("").contains(folder.toString()))
                        .toList();
        begun.forEach(CommandRunner::killTree);
        assertThat(begun).hasSize(1);
    }
}
