package io.tamada.pg.guard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.time.SystemTime;
import io.tamada.pg.guard.internal.MachineWatchdog;
import io.tamada.pg.guard.internal.WatchdogSettings;
import io.tamada.testkit.internal.ManualTime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The commands that a watchdog device receives, as recorded by the testing driver.
class MachineWatchdogTest {

    private static final Duration TTL = Duration.ofSeconds(30);
    private static final Duration LOOP_WAIT = Duration.ofSeconds(10);

    @TempDir Path folder;
    private final ManualTime time = new ManualTime();
    private Path device;

    @BeforeEach
    void makeDevice() throws IOException {
        device = Files.createFile(folder.resolve("device"));
    }

    private WatchdogSettings settings(Object... more) {
        Map<String, @Nullable Object> section = new LinkedHashMap<>();
        section.put("driver", "testing");
        section.put("device", device.toString());
        section.put("mode", "required");
        for (int i = 0; i < more.length; i += 2) {
            section.put(more[i].toString(), more[i + 1]);
        }
        return WatchdogSettings.of(ConfigDocument.of(section));
    }

    private MachineWatchdog watchdog(Object... more) {
        return new MachineWatchdog(settings(more), time);
    }

    private long edgeIn(Duration duration) {
        return time.nanos() + duration.toNanos();
    }

    private String told() throws IOException {
        return Files.readString(device);
    }

    @Test
    void the_watchdog_is_armed_kept_alive_at_each_renewal_and_disarmed() throws IOException {
        MachineWatchdog watchdog = watchdog();
        assertThat(watchdog.isHealthy()).isTrue();
        watchdog.keepAlive(edgeIn(TTL));
        assertThat(told()).as("not before it is armed").isEmpty();

        assertThat(watchdog.activate(TTL, LOOP_WAIT)).isTrue();
        assertThat(watchdog.activate(TTL, LOOP_WAIT)).isTrue();
        assertThat(told()).isEqualTo("Ctimeout=25\n1");
        watchdog.keepAlive(edgeIn(TTL));
        assertThat(told()).isEqualTo("Ctimeout=25\n11");
        watchdog.disable();
        watchdog.disable();
        watchdog.keepAlive(edgeIn(TTL));
        assertThat(told()).isEqualTo("Ctimeout=25\n11V");
    }

    @Test
    void a_lease_whose_renewal_took_long_gets_less_time() throws IOException {
        MachineWatchdog watchdog = watchdog();
        watchdog.activate(TTL, LOOP_WAIT);
        watchdog.keepAlive(edgeIn(Duration.ofMillis(21_900)));
        watchdog.keepAlive(edgeIn(TTL));
        watchdog.keepAlive(edgeIn(Duration.ofMillis(900)));
        assertThat(told())
                .as("never beyond the edge, and not at all for what is nearly over")
                .isEqualTo("Ctimeout=25\n1Ctimeout=17\n1Ctimeout=25\n1");
    }

    @ParameterizedTest
    @CsvSource({"3, 5", "5, 5", "5, 1", "5, -1", "8, 5", "10, 0", "30, 5", "30, -1", "30, 29"})
    void the_watchdog_fires_after_the_lease_guard_and_before_lease_expiry(int ttl, int margin)
            throws IOException {
        try (MachineWatchdog watchdog = watchdog("safety_margin", margin)) {
            watchdog.keepAlive(edgeIn(Duration.ofSeconds(ttl)));
            assertThat(watchdog.activate(Duration.ofSeconds(ttl), Duration.ofSeconds(1))).isTrue();
            long firesAt = 0;
            String before = "";
            for (long now = 0; now < ttl * 1000L; now += 50) {
                watchdog.onCycle();
                long timeout =
                        1000 * Long.parseLong(told().replaceFirst("(?s).*=(\\d+)\n1*", "$1"));
                firesAt = told().equals(before) ? firesAt : now + timeout;
                before = told();
                assertThat(firesAt)
                        .as("at %d ms", now)
                        .isBetween(Math.min(now + 1000, ttl * 1000L - 100), ttl * 1000L);
                if (ttl * 1000L - now > 3100) {
                    assertThat(now + 50 + timeout)
                            .as("if the agent dies")
                            .isLessThanOrEqualTo(ttl * 1000L);
                }
                time.advance(Duration.ofMillis(50));
            }
        }
    }

    @Test
    void the_next_agent_takes_the_timer_over_or_disarms_it() throws IOException {
        for (int agent = 0; agent < 2; agent++) {
            try (MachineWatchdog watchdog = new MachineWatchdog(settings(), folder, time)) {
                watchdog.keepAlive(edgeIn(TTL));
                assertThat(watchdog.isFencing()).isEqualTo(agent > 0);
                watchdog.activate(TTL, LOOP_WAIT);
            }
        }
        Files.writeString(device, "");
        try (MachineWatchdog next = new MachineWatchdog(settings("mode", "off"), folder, time)) {
            assertThat(next.inheritedUntilNanos()).isEqualTo(edgeIn(Duration.ofMillis(24_500)));
            assertThat(told()).isEmpty();
            next.disable();
            assertThat(told()).isEqualTo("V");
        }
    }

    @Test
    void a_stop_in_the_last_second_disarms_it_until_the_next_renewal() throws IOException {
        try (MachineWatchdog watchdog = watchdog()) {
            watchdog.keepAlive(edgeIn(TTL));
            watchdog.activate(TTL, LOOP_WAIT);
            watchdog.serverStopped();
            assertThat(watchdog.isFencing()).isTrue();
            time.advance(TTL.minusMillis(800));
            watchdog.serverStopped();
            assertThat(told()).endsWith("V");
            watchdog.keepAlive(edgeIn(TTL));
            assertThat(watchdog.isFencing()).isTrue();
        }
    }

    @ParameterizedTest
    @CsvSource({"30, -1, 15", "30, 5, 5", "30, 29, 18", "5, 5, 1", "3, -1, 0", "30, , 0"})
    void only_a_margin_that_is_set_for_a_usable_device_ends_the_lease_early(
            int ttl, @Nullable Integer margin, int kept) throws IOException {
        Map<String, @Nullable Object> section =
                new LinkedHashMap<>(Map.of("device", device.toString()));
        section.put("safety_margin", margin);
        try (MachineWatchdog watchdog = watchdog()) {
            watchdog.configure(ConfigDocument.of(section));
            assertThat(watchdog.safetyMargin(Duration.ofSeconds(ttl))).hasSeconds(kept);
            Files.delete(device);
            assertThat(watchdog.safetyMargin(Duration.ofSeconds(ttl))).isZero();
        }
    }

    @Test
    void a_changed_ttl_takes_effect_at_the_next_renewal() throws IOException {
        MachineWatchdog watchdog = watchdog("safety_margin", -1);
        watchdog.activate(TTL, LOOP_WAIT);
        watchdog.activate(Duration.ofSeconds(40), LOOP_WAIT);
        watchdog.keepAlive(edgeIn(Duration.ofSeconds(40)));
        assertThat(told()).isEqualTo("Ctimeout=15\n1Ctimeout=20\n1");
    }

    @Test
    void requiring_an_unusable_device_is_an_obstacle() {
        MachineWatchdog watchdog = watchdog("mode", "off");
        assertThat(watchdog.obstacle(settings("device", folder + "/missing"), TTL))
                .contains("does not exist");
        watchdog.activate(TTL, LOOP_WAIT);
        assertThat(watchdog.obstacle(settings("driver", "default"), TTL))
                .contains("not a watchdog");
        assertThat(watchdog.obstacle(settings(), Duration.ofSeconds(5))).isNull();
    }

    @Test
    void a_missing_device_prevents_leading_only_if_it_is_required() {
        String missing = folder.resolve("missing").toString();
        MachineWatchdog required = watchdog("device", missing);
        assertThat(required.isHealthy()).isFalse();
        assertThat(required.activate(TTL, LOOP_WAIT)).isFalse();
        MachineWatchdog automatic = watchdog("device", missing, "mode", "automatic");
        assertThat(automatic.isHealthy()).isTrue();
        assertThat(automatic.activate(TTL, LOOP_WAIT)).isTrue();
    }

    @Test
    void a_regular_file_is_rejected_as_a_kernel_watchdog() throws IOException {
        assertThat(watchdog("driver", "default").activate(TTL, LOOP_WAIT)).isFalse();
        assertThat(told()).isEmpty();
    }

    @Test
    void a_pipe_without_a_reader_does_not_block() throws Exception {
        Path pipe = folder.resolve("pipe");
        assertThat(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor()).isZero();
        MachineWatchdog watchdog =
                new MachineWatchdog(settings("device", pipe.toString()), new SystemTime());
        assertThat(watchdog.activate(TTL, LOOP_WAIT)).isFalse();
    }

    @Test
    void mode_off_takes_effect_on_reload() throws IOException {
        assertThat(watchdog("mode", "off").activate(TTL, LOOP_WAIT)).isTrue();
        assertThat(told()).isEmpty();

        MachineWatchdog watchdog = watchdog();
        watchdog.activate(TTL, LOOP_WAIT);
        watchdog.reload(settings("safety_margin", 10));
        assertThat(told()).isEqualTo("Ctimeout=25\n1");
        watchdog.keepAlive(edgeIn(TTL));
        assertThat(told()).isEqualTo("Ctimeout=25\n1Ctimeout=20\n1");
        watchdog.reload(settings("mode", "off"));
        watchdog.keepAlive(edgeIn(TTL));
        assertThat(told()).endsWith("1V");
    }

    @Test
    void an_agent_that_ends_while_it_may_be_writable_leaves_it_armed() throws IOException {
        MachineWatchdog watchdog = watchdog();
        watchdog.activate(TTL, LOOP_WAIT);
        watchdog.close();
        assertThat(told()).isEqualTo("Ctimeout=25\n1");
    }

    @Test
    void the_error_names_an_unknown_driver() {
        assertThatThrownBy(() -> settings("driver", "ipmi"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("watchdog.driver: ipmi");
    }
}
