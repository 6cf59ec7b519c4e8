package io.tamada.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.policy.Rule;
import io.tamada.simulator.fault.Fault;
import io.tamada.simulator.world.Weight;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A strict cluster with spread checkpoints, replay at 100 MB/s and disks of 2 GB.
class BusyDatabaseTest {
    private static final long MB = 1 << 20;

    private final Scenario s =
            Scenario.of(
                    Variant.PRODUCTION,
                    Scenario.setup(
                            List.of("a", "b", "c"),
                            Map.of(
                                    "synchronous_mode",
                                    "quorum",
                                    "synchronous_mode_strict",
                                    true,
                                    "primary_start_timeout",
                                    0),
                            Map.of(),
                            false));

    BusyDatabaseTest() {
        s.useWeight(new Weight(10, 100 * MB, 2000 * MB));
        s.useQuickLinks();
        s.useReliableRewinds();
    }

    private void write(long megabytes) {
        for (int written = 0; written < megabytes; written += 5) {
            s.postgres(s.primary()).writeUncommitted(5 * MB);
            s.pass(Duration.ofSeconds(1));
        }
    }

    private void assertWhole() {
        s.await("two standbys", () -> s.streaming() == 2);
        assertThat(s.isWrittenToSoon()).isTrue();
        assertThat(s.broken()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {200, 230, 260, 290})
    void a_former_primary_is_rewound_after_the_checkpoints_of_its_successor(int megabytes) {
        write(megabytes);
        s.happens(new Fault.Isolate("a", false));
        s.pass(Duration.ofSeconds(1));
        write(50);
        s.successorOf("a");
        s.passTtls(1);
        write(300);

        s.heal();

        assertWhole();
        assertThat(s.decisions("a", Rule.REWIND)).hasSize(1);
    }

    @Test
    void a_lost_standby_fills_no_disk() {
        s.happens(new Fault.PowerOff("c"));

        write(3000);

        assertThat(s.postgres("b").isDiskFull()).isFalse();
        assertThat(s.isWrittenToSoon()).isTrue();
        assertThat(s.alarm("a")).contains("no longer retained for the absent members [c]");
    }

    @Test
    void a_standby_that_returns_in_time_finds_its_wal() {
        s.happens(new Fault.PowerOff("c"));
        write(1200);

        s.heal();

        assertWhole();
    }

    @Test
    void the_candidate_of_a_switchover_replays_while_the_primary_serves() {
        s.postgres("b").slowReplay(40);
        write(60);

        s.happens(new Fault.Switchover("b"));
        s.awaitDecision("a", Rule.HAND_OVER);
        long stopped = s.seconds();
        s.await("the promotion", () -> s.postgres("b").isWritable());

        assertThat(s.seconds() - stopped).isLessThanOrEqualTo(5);
        assertWhole();
    }

    @Test
    void a_crash_that_follows_the_primary_does_not_use_up_the_members() {
        s.happens(new Fault.CrashPostgres("a"));
        String second = s.successorOf("a");
        s.happens(new Fault.PowerOff("a"));
        s.await("commits", () -> s.postgres(second).isWritable() && s.isWrittenTo());
        s.passTtls(1);

        s.happens(new Fault.CrashPostgres(second));
        s.passTtls(1);

        assertThat(s.decisions(second, Rule.RELEASE_CRASHED)).isEmpty();
        assertThat(s.primary()).isEqualTo(second);
        assertThat(s.isWrittenToSoon()).isTrue();
    }
}
