package io.tamada.agent.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.internal.LogLine;
import io.tamada.node.log.Redactor;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.logging.LogManager;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AgentLogTest {

    private final ByteArrayOutputStream err = new ByteArrayOutputStream();

    @TempDir private Path directory;

    @AfterEach
    void resetLogging() {
        LogManager.getLogManager().reset();
    }

    private AgentLog start(Map<String, Object> settings) throws IOException {
        return AgentLog.start(
                LogSettings.of(ConfigDocument.of(settings)),
                new Redactor(Set.of()),
                new PrintStream(err, true, StandardCharsets.UTF_8));
    }

    private String written() {
        return err.toString(StandardCharsets.UTF_8);
    }

    @Test
    void the_configured_level_applies_to_tamada_and_not_to_libraries() throws IOException {
        AgentLog log = start(Map.of("loggers", Map.of("com.example.loud", "DEBUG")));
        for (String name : new String[] {"io.tamada.x", "com.example.quiet", "com.example.loud"}) {
            System.Logger logger = System.getLogger(name);
            logger.log(System.Logger.Level.DEBUG, name + " debug");
            logger.log(System.Logger.Level.INFO, name + " info");
            logger.log(System.Logger.Level.WARNING, name + " warning");
        }

        assertThat(log.finish()).isTrue();
        assertThat(written().lines().map(line -> line.replaceFirst("^.*?: ", "")))
                .containsExactly(
                        "io.tamada.x info",
                        "io.tamada.x warning",
                        "com.example.quiet warning",
                        "com.example.loud debug",
                        "com.example.loud info",
                        "com.example.loud warning");
    }

    @Test
    void netty_warns_about_a_missing_mac_address_only_if_its_logger_is_configured()
            throws IOException {
        String plain = "io.netty.util.internal.MacAddressUtil";
        String shaded = "io.grpc.netty.shaded." + plain;
        AgentLog log = start(Map.of());

        System.getLogger(plain).log(System.Logger.Level.WARNING, "noise");
        System.getLogger(shaded).log(System.Logger.Level.WARNING, "noise");
        System.getLogger("io.netty.channel.X").log(System.Logger.Level.WARNING, "relevant");
        log.configure(
                LogSettings.of(ConfigDocument.of(Map.of("loggers", Map.of(shaded, "WARNING")))),
                new Redactor(Set.of()));
        System.getLogger(plain).log(System.Logger.Level.WARNING, "noise");
        System.getLogger(shaded).log(System.Logger.Level.WARNING, "requested");

        assertThat(log.finish()).isTrue();
        assertThat(written()).contains("relevant", "requested").doesNotContain("noise");
    }

    @Test
    void heartbeats_with_a_rule_id_are_recognized() throws IOException {
        AgentLog log = start(Map.of("deduplicate_heartbeat_logs", true));
        System.Logger logger = System.getLogger("io.tamada.x");
        String leads = "no action. I am (a), the leader with the lock";

        for (String text : new String[] {leads, leads, "PAUSE: " + leads, "PAUSE: " + leads}) {
            logger.log(System.Logger.Level.INFO, "Lock owner: a; I am a", LogLine.LOCK_OWNER);
            logger.log(System.Logger.Level.INFO, "{0} [rule=leads]", text, LogLine.HEARTBEAT);
        }

        assertThat(log.finish()).isTrue();
        assertThat(written().lines().map(line -> line.replaceFirst("^.* INFO: ", "")))
                .containsExactly(leads + " [rule=leads]", "PAUSE: " + leads + " [rule=leads]");
    }

    @Test
    void a_changed_level_takes_effect() throws IOException {
        AgentLog log = start(Map.of());
        System.Logger logger = System.getLogger("io.tamada.x");
        logger.log(System.Logger.Level.DEBUG, "before");
        log.configure(
                LogSettings.of(ConfigDocument.of(Map.of("level", "DEBUG"))),
                new Redactor(Set.of()));
        logger.log(System.Logger.Level.DEBUG, "after");

        log.finish();
        assertThat(written()).contains("DEBUG: after").doesNotContain("before");
    }

    @Test
    void files_are_rotated() throws IOException {
        AgentLog log =
                start(
                        Map.of(
                                "dir",
                                directory.toString(),
                                "file_size",
                                200,
                                "file_num",
                                2,
                                "mode",
                                384));
        for (int i = 0; i < 20; i++) {
            System.getLogger("io.tamada.x")
                    .log(System.Logger.Level.INFO, "line number {0} of them", i);
        }

        log.finish();
        assertThat(directory.resolve("patroni.log")).content().contains("line number 19 of them");
        assertThat(directory.resolve("patroni.log.1")).isNotEmptyFile();
        assertThat(directory.resolve("patroni.log.2")).isNotEmptyFile();
        assertThat(directory.resolve("patroni.log.3")).doesNotExist();
        assertThat(Files.getPosixFilePermissions(directory.resolve("patroni.log"))).hasSize(2);
        assertThat(written()).isEmpty();
    }

    @Test
    void the_lock_owner_line_is_omitted_before_a_no_action_line() throws IOException {
        AgentLog log = start(Map.of("deduplicate_heartbeat_logs", true));
        System.Logger logger = System.getLogger("io.tamada.x");
        String idle = "no action. I am (a), the leader with the lock [rule=leads]";
        for (int cycle = 0; cycle < 2; cycle++) {
            logger.log(System.Logger.Level.INFO, "Lock owner: a; I am a", LogLine.LOCK_OWNER);
            logger.log(System.Logger.Level.INFO, "{0}", idle, LogLine.HEARTBEAT);
        }
        logger.log(System.Logger.Level.INFO, "Lock owner: a; I am a", LogLine.LOCK_OWNER);
        logger.log(System.Logger.Level.INFO, "restarting");

        log.finish();
        assertThat(written().lines().map(line -> line.replaceFirst("^.* INFO: ", "")))
                .containsExactly(
                        "no action. I am (a), the leader with the lock [rule=leads]",
                        "Lock owner: a; I am a",
                        "restarting");
    }

    @Test
    void loggers_take_patronis_names_and_pythons_levels() throws IOException {
        Map<String, Object> loggers =
                Map.of(
                        "patroni.postgresql",
                        10L,
                        "patroni.dcs.etcd3",
                        "INFO",
                        "patroni.api",
                        "NOTSET");
        AgentLog log = start(Map.of("level", "ERROR", "loggers", loggers));
        System.getLogger("io.tamada.pg.X").log(System.Logger.Level.DEBUG, "first");
        System.getLogger("io.tamada.dcs.etcd.X").log(System.Logger.Level.INFO, "second");
        System.getLogger("io.tamada.rest.X").log(System.Logger.Level.WARNING, "third");

        assertThat(log.finish()).isTrue();
        assertThat(written()).contains("first", "second").doesNotContain("third");
    }
}
