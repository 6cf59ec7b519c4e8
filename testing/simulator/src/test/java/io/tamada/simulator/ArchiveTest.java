package io.tamada.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.simulator.fault.Fault;
import io.tamada.simulator.world.Archive;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Each decision of the archive's plan, with the mutant that gets it wrong.
class ArchiveTest {

    private static Scenario cluster(Variant variant, long latencyMillis) {
        Map<String, Object> settings = Map.of("maximum_lag_on_failover", 1 << 30);
        Scenario s =
                Scenario.of(
                        variant, Scenario.setup(List.of("a", "b", "c"), settings, Map.of(), true));
        s.useQuickLinks();
        s.useArchive(Duration.ofMillis(latencyMillis));
        s.pass(Duration.ofSeconds(10));
        return s;
    }

    private static void writeSegments(Scenario s, String primary, int count) {
        s.postgres(primary).writeUncommitted((long) count << 20);
        s.pass(Duration.ofSeconds(10));
    }

    private static Scenario lostWithTheArchive(Variant variant) {
        Scenario s = cluster(variant, 100);
        s.archive().silence(true);
        s.happens(new Fault.PowerOff("a"));
        s.passTtls(4);
        return s;
    }

    @Test
    void a_silent_archive_keeps_no_standby_from_the_new_primary() {
        Scenario s = lostWithTheArchive(Variant.PRODUCTION);

        assertThat(s.streaming()).isOne();
        assertThat(s.broken()).isEmpty();
        assertThat(lostWithTheArchive(Mutants.named("stream-waits-for-archive")).broken())
                .contains("ArchiveDelaysNoStream");
    }

    /// Only the archive has the last 60 segments, and it takes longer for them than an election.
    private static Scenario onlyTheArchiveHasTheWal(
            Variant variant, long latencyMillis, Fault... before) {
        Scenario s = cluster(variant, latencyMillis);
        s.happens(before);
        s.happens(new Fault.StallWal("b"), new Fault.StallWal("c"));
        writeSegments(s, "a", 60);
        s.happens(new Fault.PowerOff("a"));
        return s;
    }

    @Test
    void a_promotion_takes_what_the_archive_has() {
        Scenario s = onlyTheArchiveHasTheWal(Variant.PRODUCTION, 1000);
        Scenario hasty = onlyTheArchiveHasTheWal(Mutants.named("promotion-skips-archive"), 1000);
        s.passTtls(5);
        hasty.passTtls(5);

        assertThat(s.data(s.primary()).branch().forkAt())
                .isGreaterThan(s.data("a").position() - (1 << 20));
        assertThat(s.broken()).isEmpty();
        assertThat(hasty.broken()).contains("PromotionReadsArchive");
    }

    private static long lostByHand(Variant variant) {
        Scenario s = onlyTheArchiveHasTheWal(variant, 3000, new Fault.Pause());
        s.pass(Duration.ofSeconds(1));
        s.postgres("b").promoteByHand();
        s.await("the promotion", s.postgres("b")::isWritable);
        return s.data("a").position() - s.data("b").branch().forkAt();
    }

    @Test
    void so_does_a_promotion_by_hand_in_a_pause() {
        assertThat(lostByHand(Variant.PRODUCTION)).isLessThan(1 << 20);
        assertThat(lostByHand(Mutants.named("hand-promotion-skips-archive")))
                .isGreaterThan(1 << 20);
    }

    /// The former primary returns with unarchived segments: two that the cluster has, and two with
    /// abandoned WAL.
    private static Scenario rejoined(Variant variant) {
        Scenario s = cluster(variant, 100);
        s.stopClients();
        s.archive().silence(true);
        writeSegments(s, "a", 2);
        s.postgres("a").writeUncommitted(2 << 20);
        s.happensFor(Duration.ofSeconds(3L * Scenario.TTL), new Fault.PowerOff("a"));
        s.pass(Duration.ofSeconds(1));
        s.archive().silence(false);
        s.passTtls(10);
        return s;
    }

    @Test
    void abandoned_wal_follows_the_segment_that_replaces_it() {
        Scenario s = rejoined(Variant.PRODUCTION);
        long fork = s.data("a").branch().forkAt();

        assertThat(s.archive().unarchived(s.postgres("a").machine()))
                .extracting(Archive.File::end)
                .hasSize(2)
                .allMatch(end -> end > fork);
        writeSegments(s, s.primary(), 1);
        s.passTtls(1);
        assertThat(s.archive().unarchived(s.postgres("a").machine())).isEmpty();
        assertThat(s.broken()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"abandoned-wal-is-delivered", "unarchived-wal-is-kept"})
    void a_wrong_delivery_is_caught(String mutant) {
        assertThat(rejoined(Mutants.named(mutant)).broken()).contains("ArchiveStaysRestorable");
    }
}
