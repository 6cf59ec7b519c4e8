package io.tamada.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.simulator.world.Story;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SimulationTest {

    /// Of one seed, in hours: long enough for a birth and two or three episodes of faults.
    private static final double SHORT = 0.2;

    private static Verdict run(long seed, double hours) {
        return new Simulation(seed, 0, hours, Variant.PRODUCTION, Story.untold()).run();
    }

    /// `dev/simulate --check` runs these and the following seeds for longer.
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void the_first_seeds_violate_no_invariant(long seed) {
        assertThat(run(seed, SHORT).violations()).isEmpty();
    }

    /// Seeds outside the range of `dev/simulate --check`, for an hour each.
    @ParameterizedTest
    @ValueSource(
            longs = {
                100459L,
                1795659584836L,
                1795659585062L,
                1795659585084L,
                1795659585571L,
                1795659585593L,
                1795659585631L,
                1795660647723L,
                1795661332724L
            })
    @Tag("slow")
    void extra_seeds_violate_no_invariant(long seed) {
        assertThat(run(seed, 1).violations()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(longs = {3, 11, 42})
    @Tag("slow")
    void a_seed_replays_exactly(long seed) {
        List<String> first = new ArrayList<>();
        List<String> second = new ArrayList<>();
        Verdict one = new Simulation(seed, 3, SHORT, Variant.PRODUCTION, Story.kept(first)).run();
        Verdict two = new Simulation(seed, 3, SHORT, Variant.PRODUCTION, Story.kept(second)).run();
        assertThat(second).isEqualTo(first).isNotEmpty();
        assertThat(two.fingerprint()).isEqualTo(one.fingerprint());
        assertThat(one.seed()).isEqualTo(seed);
    }

    @Test
    @Tag("slow")
    void telling_the_story_changes_nothing() {
        Verdict told = new Simulation(7, 3, SHORT, Variant.PRODUCTION, Story.to(_ -> {})).run();
        Verdict untold = new Simulation(7, 3, SHORT, Variant.PRODUCTION, Story.untold()).run();
        assertThat(told.fingerprint()).isEqualTo(untold.fingerprint());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "guard-never-armed",
                "never-follows",
                "promotes-at-leisure",
                "divergence-unseen",
                "archive-replaces-own-wal",
                "promotion-waits-for-archive"
            })
    @Tag("slow")
    void gross_mutants_are_caught_at_once(String name) {
        boolean caught = false;
        for (long seed = 1; seed <= 20 && !caught; seed++) {
            caught = new Simulation(seed, 0, 1, Mutants.named(name), Story.untold()).run().failed();
        }
        assertThat(caught).as("mutant %s", name).isTrue();
    }

    @Test
    void mutants_have_names_of_their_own() {
        assertThat(Mutants.all().stream().map(Variant::name))
                .doesNotHaveDuplicates()
                .hasSizeGreaterThanOrEqualTo(30);
    }
}
