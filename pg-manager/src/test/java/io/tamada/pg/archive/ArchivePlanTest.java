package io.tamada.pg.archive;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.PendingRestart;
import io.tamada.ha.model.SystemId;
import io.tamada.ha.model.Timeline;
import io.tamada.ha.model.TimelineHistory;
import io.tamada.ha.port.ArchiveNeed;
import io.tamada.pg.archive.ArchivePlan.ArchiveLookup;
import io.tamada.pg.archive.ArchivePlan.ClusterTimelines;
import io.tamada.pg.archive.ArchivePlan.FileDisposition;
import io.tamada.pg.archive.ArchivePlan.Request;
import io.tamada.pg.archive.ArchivePlan.Standby;
import io.tamada.pg.archive.ArchivePlan.Step;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongFunction;
import java.util.function.LongUnaryOperator;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ArchivePlanTest {

    private static final long MILLI = 1_000_000;
    private static final long FOREVER = 600_000;
    private static final long SIZE = 16 << 20;
    private static final String SEGMENT = "000000010000000000000005";
    private static final Lsn REPLAYED = Lsn.of(100);

    private final ArchivePlan plan = new ArchivePlan();

    private static LocalPostgres standby(long received, long replayed, @Nullable String stream) {
        var server =
                new LocalPostgres.Server(
                        new SystemId("7000000000000"),
                        180_000,
                        Instant.EPOCH,
                        Timeline.of(1),
                        true,
                        PendingRestart.NONE,
                        List.of(),
                        Map.of());
        return new LocalPostgres.Standby(
                server, Lsn.of(received), Lsn.of(replayed), null, false, stream, null, null);
    }

    @ParameterizedTest(name = "{0}: {1} ms")
    @CsvSource({
        "upstream, 2000",
        "upstream own-wal backup, 2000",
        "own-wal, 10000",
        "own-wal backup, 600000",
        "nothing, 600000",
        "copy, 2000",
        "copy promoting, 2000",
        "upstream promoting, 600000",
        "upstream promoted-before, 2000",
        "upstream told-to-promote, 600000",
        "upstream indispensable, 600000",
        "upstream paused alive, 2000",
        "upstream paused, 600000",
        "copy paused, 600000"
    })
    void the_wait_of_a_standby_for_an_unresponsive_archive_depends_on_its_other_wal_sources(
            String situation, long millis) {
        Set<String> is = Set.of(situation.split(" "));
        var _ = plan.observe(standby(is.contains("own-wal") ? 0 : 100, 100, null));
        if (is.contains("promoting") || is.contains("promoted-before")) {
            var _ = plan.beginPromotion(ArchiveNeed.NONE, Duration.ZERO, 0);
        }
        if (is.contains("promoted-before")) {
            plan.endPromotion();
        }
        var request = new Request(1, SEGMENT, is.contains("copy"), is.contains("indispensable"));
        var standby =
                new Standby(
                        is.contains("paused"),
                        is.contains("upstream"),
                        is.contains("alive"),
                        is.contains("backup"),
                        is.contains("told-to-promote"));

        assertThat(waited(now -> plan.next(request, standby, now))).isEqualTo(millis);
    }

    @ParameterizedTest(name = "{0}: {1} ms")
    @CsvSource({"down up, 2000", "up down up, 2000", "down down, 64000", "up up, 64000"})
    void an_increased_timeout_is_reset_only_when_the_upstream_returns(String answers, long millis) {
        var standby = new Standby(false, true, false, false, false);
        LongUnaryOperator waitedFor =
                process -> {
                    var request = new Request(process, SEGMENT, false, false);
                    long begun = process * FOREVER * MILLI;
                    return waited(now -> plan.next(request, standby, begun + now));
                };
        plan.upstreamChanged();
        assertThat(plan.shouldProbeUpstream(false)).isFalse();
        assertThat(LongStream.range(0, 5).map(waitedFor))
                .containsExactly(2000L, 4000L, 8000L, 16_000L, 32_000L);
        assertThat(plan.shouldProbeUpstream(false)).isTrue();

        Stream.of(answers.split(" ")).forEach(answer -> plan.upstreamProbed(answer.equals("up")));

        assertThat(waitedFor.applyAsLong(5)).isEqualTo(millis);
    }

    private static long waited(LongFunction<Step> step) {
        long millis = 0;
        while (millis < FOREVER && step.apply(millis * MILLI) instanceof Step.Wait) {
            millis += 100;
        }
        return millis;
    }

    @ParameterizedTest
    @CsvSource({
        "100, 100, streaming, true, false",
        "100, 100, , true, true",
        "100, 100, , false, false",
        "200, 100, , false, true",
        "0, 100, , false, true"
    })
    void restore_command_is_watched_only_if_it_can_block_other_progress(
            long received,
            long replayed,
            @Nullable String stream,
            boolean hasUpstream,
            boolean watched) {
        plan.launched();
        var _ = plan.observe(standby(received, replayed, stream));

        assertThat(plan.shouldWatch(hasUpstream, 0)).isEqualTo(watched);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_series_of_requests_that_are_given_up_is_reported_once(boolean hasCopies) {
        var standby = new Standby(false, true, false, false, false);
        List<Boolean> firsts = new ArrayList<>();
        for (long now = 0; firsts.size() < 20; now += 100 * MILLI) {
            String file = "%08X%016X".formatted(1, firsts.size());
            if (plan.next(new Request(firsts.size(), file, hasCopies, false), standby, now)
                    instanceof Step.GiveUp step) {
                firsts.add(step.isFirst());
            }
        }

        assertThat(firsts).startsWith(true).containsOnlyOnce(true);
    }

    @ParameterizedTest
    @CsvSource({
        "NONE, 0, 1000",
        "NONE, 800, 1600",
        "NONE, 9000, 10000",
        "LATEST_COMMITS, 0, 10000",
        "UNKNOWN, 0, 600000"
    })
    void the_wait_of_a_promotion_for_an_unresponsive_archive_depends_on_the_wal_at_risk(
            ArchiveNeed need, long latency, long millis) {
        var promotion = plan.beginPromotion(need, Duration.ofMillis(latency), -FOREVER * MILLI);
        promotion.promotionRequested(REPLAYED, 0);

        assertThat(waited(now -> promotion.next(REPLAYED, now))).isEqualTo(millis);
    }

    @Test
    void a_promotion_waits_while_the_archive_delivers_and_then_gives_up_every_request() {
        var promotion = plan.beginPromotion(ArchiveNeed.LATEST_COMMITS, Duration.ZERO, 0);
        promotion.promotionRequested(REPLAYED, 0);

        assertThat(waited(now -> promotion.next(Lsn.of(Math.min(now, 60_000 * MILLI)), now)))
                .isEqualTo(70_000);
        assertThat(promotion.hasGivenUp()).isTrue();
        assertThat(promotion.next(Lsn.ZERO, 70_001 * MILLI)).isInstanceOf(Step.GiveUp.class);
    }

    @ParameterizedTest
    @CsvSource({
        "NONE, 0, 0, false",
        "LATEST_COMMITS, 0, 1999, true",
        "LATEST_COMMITS, 0, 2000, false",
        "UNKNOWN, 1000, 9999, true",
        "UNKNOWN, 1000, 10000, false"
    })
    void a_later_timeline_is_awaited_for_one_round_of_requests(
            ArchiveNeed need, long latency, long still, boolean awaited) {
        var promotion = plan.beginPromotion(need, Duration.ofMillis(latency), 0);
        var _ = promotion.mayDeliver(REPLAYED, 0);

        assertThat(promotion.mayDeliver(REPLAYED, still * MILLI)).isEqualTo(awaited);
    }

    /// Timeline 1 ends within segment 5, and timeline 2 with segment 8. Number 3 was skipped.
    @ParameterizedTest(name = "{0}, {1}, {2}: {3}")
    @CsvSource({
        "000000010000000000000004, , NOT_ASKED, deliver",
        "000000010000000000000005, , NOT_ASKED, 000000020000000000000005",
        "000000010000000000000007, , NOT_ASKED, 000000020000000000000005",
        "000000010000000000000005, , ARCHIVED, deliver",
        "000000010000000000000005, , MISSING, keep",
        "000000010000000000000005, , TIMED_OUT, keep",
        "000000010000000000000005, handed-over, MISSING, keep",
        "000000010000000000000005.partial, , NOT_ASKED, deliver",
        "000000020000000000000008, , NOT_ASKED, deliver",
        "000000020000000000000009, , NOT_ASKED, 000000040000000000000009",
        "00000004000000000000000A, , NOT_ASKED, keep",
        "00000004000000000000000A, handed-over, NOT_ASKED, deliver",
        "00000005000000000000000A, handed-over, NOT_ASKED, keep",
        "00000002.history, , NOT_ASKED, deliver",
        "00000003.history, placeholder, NOT_ASKED, 00000003.history",
        "00000003.history, placeholder, MISSING, deliver",
        "00000003.history, placeholder, TIMED_OUT, keep",
        "00000003.history, placeholder, ARCHIVED, discard",
        "00000005.history, placeholder, MISSING, keep"
    })
    void a_file_is_delivered_only_if_it_cannot_mislead_a_recovery(
            String name, @Nullable String flag, ArchiveLookup answer, String expected) {
        var history = new TimelineHistory(List.of(end(1, 5 * SIZE + 100), end(2, 9 * SIZE)));
        var course = new ClusterTimelines(4, history, SIZE, "handed-over".equals(flag));

        assertThat(ArchivePlan.disposition(name, "placeholder".equals(flag), course, answer))
                .isEqualTo(
                        switch (expected) {
                            case "deliver" -> new FileDisposition.Deliver();
                            case "keep" -> new FileDisposition.Keep();
                            case "discard" -> new FileDisposition.Discard();
                            default -> new FileDisposition.Ask(expected);
                        });
    }

    private static TimelineHistory.Switch end(int timeline, long at) {
        return new TimelineHistory.Switch(Timeline.of(timeline), Lsn.of(at), "", null, null);
    }
}
