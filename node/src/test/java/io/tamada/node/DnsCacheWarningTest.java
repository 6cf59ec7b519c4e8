package io.tamada.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.dcs.ReadResult;
import io.tamada.testkit.internal.Eventually;
import io.tamada.testkit.internal.ShelfProvider;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

class DnsCacheWarningTest {

    private final List<String> logged = new CopyOnWriteArrayList<>();

    @Test
    void a_ttl_that_becomes_too_short_is_reported_once() {
        DnsCacheWarning warning = new DnsCacheWarning(Duration.ofSeconds(30), logged::add);
        warning.check(Duration.ofSeconds(90));
        assertThat(logged).isEmpty();

        warning.check(Duration.ofSeconds(30));
        warning.check(Duration.ofSeconds(30));

        assertThat(logged).singleElement().asString().contains("networkaddress.cache.ttl");
    }

    @Test
    void the_agents_cache_suits_the_shortest_ttl() {
        new DnsCacheWarning(Duration.ofSeconds(1), logged::add).check(Duration.ofSeconds(3));

        assertThat(logged).isEmpty();
    }

    @Test
    @DisabledIfSystemProperty(
            named = "user.name",
            matches = "root",
            disabledReason = "a node refuses to run as root")
    void an_embedded_member_warns_about_the_default_cache(@TempDir Path directory)
            throws Exception {
        DoctorFixture practice = new DoctorFixture(directory.resolve("node"));
        Files.writeString(
                practice.file, practice.yaml + "lease_guard: off\nwatchdog: {mode: off}\n");
        ReadResult silence = new ReadResult.Unknown("no store");
        ShelfProvider.STOCK.put(practice.home.toString(), new ReadOnlyDcs(silence));
        Logger log = Logger.getLogger("io.tamada");
        Handler recorder = new Recorder();
        log.addHandler(recorder);
        try (TamadaNode _ = TamadaNode.fromConfig(practice.file).start()) {
            Eventually.await(
                    "the warning",
                    () ->
                            logged.stream()
                                    .anyMatch(line -> line.contains("networkaddress.cache.ttl")));
        } finally {
            log.removeHandler(recorder);
            ShelfProvider.STOCK.remove(practice.home.toString());
        }
    }

    private final class Recorder extends Handler {
        @Override
        public void publish(LogRecord entry) {
            logged.add(String.valueOf(entry.getMessage()));
        }

        @Override
        public void flush() {}

        @Override
        public void close() {}
    }
}
