package io.tamada.ctl.output;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ctl.command.WhyCommand.Told;
import io.tamada.ha.policy.Rule;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import org.junit.jupiter.api.Test;

class JournalSummaryTest {

    private static final Instant START = Instant.parse("2026-11-23T18:00:00Z");

    private static Told told(
            int second, String member, Rule rule, String decision, String... because) {
        return new Told(
                START.plusSeconds(second),
                member,
                second,
                decision,
                rule.label(),
                "",
                List.of(because),
                "",
                1);
    }

    private static List<String> inShort(String leader, Told... told) {
        return JournalSummary.of(leader, List.of(told), ZoneOffset.UTC);
    }

    private static final Told RACE =
            told(11, "pg1", Rule.WIN_RACE, "asking for the lease", "pg2 is behind: 0/64");
    private static final Told PROMOTION = told(12, "pg1", Rule.PROMOTE, "promoted self to leader");

    @Test
    void aFailoverIsTracedToWhatMadeTheLeaderGiveWay() {
        assertThat(
                        inShort(
                                "pg1",
                                told(1, "pg0", Rule.LEAVE_HANDS_OVER, "ending: handing over"),
                                told(2, "pg2", Rule.LEAVE_STOPS, "ending: stopping PostgreSQL"),
                                RACE,
                                PROMOTION,
                                told(13, "pg2", Rule.FOLLOW, "following pg1")))
                .containsExactly(
                        "pg1 leads since 2026-11-23 18:00:12: promoted self to leader",
                        "Why then: pg0 gave way at 2026-11-23 18:00:01: ending: handing over",
                        "Why pg1: pg2 is behind: 0/64");
    }

    @Test
    void aLeaderThatSaidNothingWasLost() {
        assertThat(
                        inShort(
                                "pg1",
                                told(1, "pg1", Rule.HAND_OVER, "handing over"),
                                told(2, "pg0", Rule.PROMOTE, "promoted self to leader"),
                                PROMOTION))
                .contains(
                        "Why then: the leader before was heard of no more, and its lease ran out");
    }

    @Test
    void whereNobodyLeadsEveryMemberSaysWhyItDoesNotTakeOver() {
        assertThat(
                        JournalSummary.of(
                                null,
                                List.of(
                                        RACE,
                                        told(
                                                20,
                                                "pg1",
                                                Rule.TOO_FEW_VOTES,
                                                "not taking over",
                                                "pg2 gives no vote"),
                                        told(21, "pg2", Rule.NO_RACE_IN_PAUSE, "no race in pause")),
                                ZoneOffset.UTC))
                .containsExactly(
                        "Nobody leads",
                        "pg1: not taking over",
                        "  pg2 gives no vote",
                        "pg2: no race in pause");
    }

    @Test
    void nothingIsSaidOfWhatNoJournalKnows() {
        assertThat(inShort("pg1", told(1, "pg1", Rule.LEADS, "no action"))).isEmpty();
    }
}
