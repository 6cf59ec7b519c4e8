package io.tamada.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tamada.configuration.ConfigurationReader;
import io.tamada.configuration.Diagnostic;
import io.tamada.configuration.LocalConfiguration;
import io.tamada.ha.dcs.DcsProviders;
import io.tamada.ha.model.ClusterSettings;
import io.tamada.ha.time.SystemTime;
import io.tamada.node.internal.LiveSettings;
import io.tamada.node.internal.NodeChecks;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The lease guard of this member is installed, but exits at once.
@EnabledOnOs(OS.LINUX)
class MissingGuardTest {

    private static final String HOME = "tamada.home";

    @TempDir private Path directory;

    @BeforeEach
    void installBrokenGuard() throws IOException {
        Path libexec = Files.createDirectory(directory.resolve("libexec"));
        Files.createSymbolicLink(libexec.resolve("lease-guard"), Path.of("/bin/false"));
        System.setProperty(HOME, directory.toString());
    }

    @AfterEach
    void removeIt() {
        System.clearProperty(HOME);
    }

    @Test
    void without_a_watchdog_both_the_start_and_the_validation_fail() throws IOException {
        LocalConfiguration local = read("watchdog: {mode: off}");

        assertThat(refusals(local))
                .singleElement()
                .satisfies(refusal ->
                        assertThatThrownBy(() -> start(local)).hasMessage(refusal.toString()))
                .asString()
                .contains("lease_guard: off");
    }

    @ParameterizedTest
    @ValueSource(strings = {"lease_guard: off", "watchdog: {device: /dev/null}"})
    void a_watchdog_or_lease_guard_off_allows_the_start(String setting) throws Exception {
        LocalConfiguration local = read(setting);

        assertThat(refusals(local)).isEmpty();
        start(local);
    }

    @Test
    void a_guard_that_works_passes_its_trial() throws IOException {
        System.clearProperty(HOME);

        assertThat(refusals(read("watchdog: {mode: off}"))).isEmpty();
    }

    private LocalConfiguration read(String more) throws IOException {
        DoctorFixture practice = new DoctorFixture(directory.resolve("node"));
        Files.writeString(practice.file, practice.yaml + more);
        return new ConfigurationReader(
                        practice.file,
                        Map.of(),
                        DcsProviders.visibleTo(getClass().getClassLoader()))
                .read();
    }

    private static List<Diagnostic> refusals(LocalConfiguration local) {
        return NodeChecks.validate(local, Map.of(), false).stream()
                .filter(found -> found.severity() == Diagnostic.Severity.REFUSED)
                .toList();
    }

    private static void start(LocalConfiguration local) throws Exception {
        Fencing.start(
                        local,
                        new LiveSettings(local).postgres(ClusterSettings.DEFAULT),
                        new SystemTime())
                .asWatchdog()
                .close();
    }
}
