package io.tamada.simulator.sweep;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.simulator.Mutants;
import io.tamada.simulator.Variant;
import io.tamada.simulator.invariant.Violation;
import io.tamada.simulator.world.Story;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SweepTest {

    private static final Path PROJECT = Path.of("../..");
    private static final Pattern SETTING =
            Pattern.compile(
                    "(?m)^[^#\\n]*?\\b(profile|ttl|synchronous_\\w+|failsafe_mode|check_timeline|maximum_lag_\\w+): (\\w+)");

    private static Stream<Trial.Result> run(Variant variant, String only) {
        return run(variant, only, 1);
    }

    private static Stream<Trial.Result> run(Variant variant, String only, long seed) {
        Sweep sweep = new Sweep(variant, Pattern.compile(only), 1, seed);
        return sweep.courses().stream()
                .flatMap(course -> sweep.trials(course).stream())
                .map(trial -> trial.run(variant, Story.untold()));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "three-members/quorum-strict/0ms/bulk-load/none-frozen/step-.*/a/",
                "three-members/quorum/150ms/switchover/none-frozen/step-.*/b/",
                "three-members/priority/0ms/switchover/none-frozen",
                "reports/quorum-strict/0ms/nothing",
                "voter-and-observers/quorum/150ms/switchover/none-frozen/step-./b.d.e/",
                "external-dcs/quorum/150ms/primary-reboots/none-frozen/step-(1[5-9]|2.)/b/",
                "three-members/priority-strict/150ms/primary-reboots/b-frozen/step-4./c/",
                "three-members/quorum-strict/150ms/switchover/none-frozen/step-.*/b/",
                "three-members/quorum/0ms/dcs-outage/none-frozen/step-.*/a/",
                "reports/priority/150ms/dcs-outage/none-frozen/step-./c/",
                "three-members/priority-strict/0ms/standby-stalls/none-frozen/step-.*/a/",
                "voter-and-observers/quorum/150ms/dcs-outage/none-frozen/step-(19|2.)/c.d.e/"
            })
    @Tag("slow")
    void the_survivors_take_over_at_every_step_without_an_exemption(String only) {
        List<Trial.Result> results = run(Variant.PRODUCTION, only).toList();
        assertThat(results)
                .hasSizeGreaterThan(4)
                .allSatisfy(result -> {
                    assertThat(result.violation()).as(result.trial().name()).isNull();
                    assertThat(result.exemption()).as(result.trial().name()).isNull();
                });
    }

    /// The seed decides whether the event has these steps.
    @ParameterizedTest
    @CsvSource({
        "reports/priority/150ms/primary-agent-crashes/none-frozen/step-(19|2.)/c/, 1",
        "three-members/priority-strict/150ms/primary-agent-crashes/none-frozen/step-3./c/, 6",
        "local-commits/quorum-strict/150ms/clone/none-frozen/step-./a/, 1"
    })
    @Tag("slow")
    void data_that_an_election_needs_is_neither_rewound_nor_replaced(String only, long seed) {
        assertThat(run(Variant.PRODUCTION, only, seed))
                .isNotEmpty()
                .allSatisfy(result ->
                        assertThat(result.violation()).as(result.trial().name()).isNull());
    }

    @ParameterizedTest
    @CsvSource({
        "votes-with-old-position, three-members/quorum-strict/0ms/standby-crashes/c-frozen, NoConfirmedCommitLost",
        "local-commits-wait, local-commits/quorum-strict/0ms/bulk-load, AsyncLossBound",
        "vouches-for-less, nofailover/quorum-strict/0ms/standby-stalls, NoConfirmedCommitLost",
        "diverged-connects, no-rewind/quorum-strict/0ms/primary-reboots, NoCommitAlone",
        "resent-segment-is-left, three-members/quorum-strict/0ms/switchover/none-frozen/step-.*/b/, WritesResume",
        "unconfirmed-counts, three-members/priority-strict/0ms/standby-crashes/none-frozen/step-.*/a/, WritesResume",
        "queries-hold-replay, reports/quorum-strict/0ms/nothing, WritesResume",
        "voter-leaves-failsafe, three-members/quorum-strict/0ms/primary-reboots/none-frozen, WritesResume"
    })
    @Tag("slow")
    void a_rule_that_goes_too_far_is_caught(String mutant, String only, String invariant) {
        assertThat(
                        run(Mutants.named(mutant), only)
                                .flatMap(result -> Stream.ofNullable(result.violation()))
                                .map(Violation::invariant)
                                .findFirst())
                .contains(invariant);
    }

    @ParameterizedTest
    @CsvSource({
        "examples/three-members.yml, THREE_MEMBERS",
        "examples/two-members.yml, TWO_MEMBERS",
        "examples/five-members.yml, FIVE_MEMBERS",
        "examples/consul.yml, EXTERNAL_DCS",
        "examples/etcd.yml, EXTERNAL_DCS",
        "examples/etcd3.yml, EXTERNAL_DCS",
        "examples/exhibitor.yml, EXTERNAL_DCS",
        "examples/kubernetes.yml, EXTERNAL_DCS",
        "examples/zookeeper.yml, EXTERNAL_DCS",
        "kubernetes/base/tamada.yaml, KUBERNETES"
    })
    void the_layouts_have_the_settings_of_the_shipped_files(String file, Layout layout)
            throws IOException {
        String text = Files.readString(PROJECT.resolve("dist/src/main/dist").resolve(file));
        Map<String, String> shipped = new TreeMap<>();
        SETTING.matcher(text.substring(text.indexOf("bootstrap:")))
                .results()
                .forEach(found -> shipped.put(found.group(1), found.group(2)));
        Map<String, String> swept = new TreeMap<>();
        layout.settings().forEach((name, value) -> swept.put(name, value.toString()));
        assertThat(swept).isEqualTo(shipped);
    }

    @Test
    void the_manual_lists_every_exemption() throws IOException {
        String page = Files.readString(PROJECT.resolve("docs/internals/invariants.md"));
        assertThat(Exemption.values())
                .allSatisfy(exemption -> assertThat(page).contains("`" + exemption + "`"));
        assertThat(
                        Files.readString(PROJECT.resolve("docs/reference/guarantees.md"))
                                .lines()
                                .dropWhile(line ->
                                        !line.startsWith("| Situation when the host is lost"))
                                .skip(2)
                                .takeWhile(line -> line.startsWith("|")))
                .hasSameSizeAs(Exemption.values());
    }
}
