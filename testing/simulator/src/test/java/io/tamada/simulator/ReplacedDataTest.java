package io.tamada.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.policy.Rule;
import io.tamada.simulator.fault.Fault;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Strict mode keeps its last standby in `/sync`, while that standby's data is replaced with a copy
/// that lacks the last commits.
class ReplacedDataTest {

    private static final Duration MOMENT = Duration.ofMillis(100);

    /// The commits after the backup are the last, and the leader has not published them yet.
    private static Scenario withOldBackup(String mode) {
        return withOldBackup(Variant.PRODUCTION, mode);
    }

    private static Scenario withOldBackup(Variant variant, String mode) {
        Map<String, Object> settings =
                Map.of("synchronous_mode", mode, "synchronous_mode_strict", true);
        Scenario s =
                Scenario.of(variant, Scenario.setup(List.of("a", "b"), settings, Map.of(), true));
        s.writeEvery(MOMENT);
        s.awaitDecision("a", Rule.PUBLISH_STATUS);
        s.happensFor(MOMENT, new Fault.BackUpData("b"));
        long before = s.acknowledged();
        s.await("commits", () -> s.acknowledged() > before + 5);
        s.stopClients();
        return s;
    }

    private static void assertThatOnlyTheLeaderIsElected(Scenario s) {
        s.passTtls(3);
        assertThat(s.broken()).isEmpty();
        assertThat(s.leaseHolder()).isNull();
        assertThat(s.alarm("b")).contains("no leader");

        s.heal();
        s.await("the promotion of a", () -> s.postgres("a").isWritable());
        s.await("a stream", () -> s.postgres("b").isStreaming());
        assertThat(s.broken()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"on", "quorum"})
    void a_standby_that_is_reinitialized_from_a_backup_is_not_promoted(String mode) {
        Scenario s = withOldBackup(mode);
        s.happensFor(MOMENT, new Fault.Reinitialize("b"));
        s.await("the restore", () -> s.withoutData() == 1);
        s.happens(new Fault.PowerOff("a"));

        assertThatOnlyTheLeaderIsElected(s);
    }

    @ParameterizedTest
    @ValueSource(strings = {"on", "quorum"})
    void a_backup_that_is_restored_by_hand_is_not_promoted_after_a_restart_either(String mode) {
        Scenario s = withOldBackup(mode);
        s.happensFor(MOMENT, new Fault.RestoreData("b", true));
        s.happens(new Fault.PowerOff("a"));
        s.passTtls(1);
        s.happensFor(MOMENT, new Fault.PowerOff("b"));

        assertThatOnlyTheLeaderIsElected(s);
    }

    @Test
    void a_copy_that_kept_its_vote_would_lose_commits() {
        Scenario s = withOldBackup(Mutants.named("copy-keeps-its-vote"), "quorum");
        s.happensFor(MOMENT, new Fault.RestoreData("b", true));
        s.happens(new Fault.PowerOff("a"));
        s.passTtls(3);

        assertThat(s.broken()).contains("NoConfirmedCommitLost");
    }

    @ParameterizedTest
    @ValueSource(strings = {"on", "quorum"})
    void an_earlier_snapshot_of_the_disk_is_not_promoted(String mode) {
        Scenario s = withOldBackup(mode);
        s.happensFor(Duration.ofSeconds(5), new Fault.RestoreData("b", false));
        s.pass(Duration.ofSeconds(2));
        s.happens(new Fault.PowerOff("a"));

        assertThatOnlyTheLeaderIsElected(s);
    }

    @ParameterizedTest
    @ValueSource(strings = {"on", "quorum"})
    void a_copy_that_has_caught_up_is_promoted(String mode) {
        Scenario s = withOldBackup(mode);
        s.happensFor(MOMENT, new Fault.RestoreData("b", true));
        s.pass(MOMENT);
        s.await("a stream", () -> s.postgres("b").isStreaming());
        s.pass(Duration.ofSeconds(2));
        s.happens(new Fault.PowerOff("a"));

        s.await("the promotion of b", () -> s.postgres("b").isWritable());
        assertThat(s.broken()).isEmpty();
    }
}
