package io.tamada.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.simulator.fault.Fault;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// An operator changes parameters, and then all hosts lose power. What counts is whether clients
/// can write, and what `SHOW` says.
class WrongSettingsTest {

    private static final Map<String, String> TOO_LARGE =
            Map.of("shared_buffers", "1TB", "archive_mode", "on", "work_mem", "8MB");

    private static Scenario configured(Variant variant, Map<String, String> parameters) {
        Scenario s = new Scenario(1, variant, Map.of("synchronous_mode", true));
        configure(s, parameters);
        return s;
    }

    private static void configure(Scenario s, Map<String, String> parameters) {
        s.happens(new Fault.Configure("postgresql", Map.of("parameters", parameters)));
        s.passTtls(1);
    }

    private static Scenario afterPowerCut(Scenario s) {
        s.members()
                .forEach(member -> s.happensFor(Duration.ofSeconds(5), new Fault.PowerOff(member)));
        s.passTtls(4);
        return s;
    }

    private static List<String> shown(Scenario s, String parameter) {
        return s.members().stream()
                .map(member -> s.postgres(member).parameters().show(parameter))
                .toList();
    }

    private static void assertServes(Scenario s) {
        assertThat(s.isWrittenToSoon()).isTrue();
        assertThat(s.streaming()).isEqualTo(2);
        assertThat(s.broken()).isEmpty();
    }

    private static Scenario withoutCertificate(Variant variant) {
        return afterPowerCut(configured(variant, Map.of("ssl", "on", "work_mem", "8MB")));
    }

    @Test
    void a_rejected_setting_stays_out_and_the_others_apply() {
        Scenario s = withoutCertificate(Variant.PRODUCTION);

        assertServes(s);
        assertThat(shown(s, "work_mem")).containsOnly("8MB");
        assertThat(withoutCertificate(Mutants.named("trial-ignored")).isWrittenToSoon()).isFalse();
    }

    private static Scenario withoutMemory(Variant variant) {
        return afterPowerCut(configured(variant, TOO_LARGE));
    }

    @Test
    void a_setting_that_prevents_the_start_is_taken_back() {
        assertServes(withoutMemory(Variant.PRODUCTION));
        assertThat(withoutMemory(Mutants.named("never-falls-back")).isWrittenToSoon()).isFalse();
        assertThat(withoutMemory(Mutants.named("pending-counts-as-started")).isWrittenToSoon())
                .isFalse();
    }

    @Test
    void archiving_and_what_a_reload_applies_are_not_taken_back() {
        Scenario s = withoutMemory(Variant.PRODUCTION);

        assertThat(shown(s, "archive_mode")).containsOnly("on");
        assertThat(shown(s, "work_mem")).containsOnly("8MB");
        assertThat(shown(withoutMemory(Mutants.named("fallback-ends-archiving")), "archive_mode"))
                .containsOnly("off");
    }

    private static Scenario corrected(Variant variant) {
        Scenario s = afterPowerCut(withoutMemory(variant));
        assertServes(s);
        configure(s, Map.of("shared_buffers", "1GB"));
        return afterPowerCut(s);
    }

    @Test
    @Tag("slow")
    void a_fallback_lasts_until_the_setting_is_corrected() {
        assertThat(shown(corrected(Variant.PRODUCTION), "shared_buffers")).containsOnly("1GB");
        assertThat(shown(corrected(Mutants.named("fallback-never-ends")), "shared_buffers"))
                .containsOnly("128MB");
    }

    private static Scenario afterPassingError(Variant variant) {
        Scenario s = configured(variant, Map.of("shared_buffers", "1GB"));
        s.members()
                .forEach(member ->
                        s.postgres(member)
                                .parameters()
                                .failStarts("could not create any TCP/IP sockets"));
        return afterPowerCut(s);
    }

    @Test
    void a_passing_error_takes_nothing_back() {
        Scenario s = afterPassingError(Variant.PRODUCTION);

        assertServes(s);
        assertThat(shown(s, "shared_buffers")).containsOnly("1GB");
        assertThat(shown(afterPassingError(Mutants.named("falls-back-at-once")), "shared_buffers"))
                .containsOnly("128MB");
    }
}
