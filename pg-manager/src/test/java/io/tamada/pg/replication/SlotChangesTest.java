package io.tamada.pg.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.SlotDefinition;
import io.tamada.ha.model.SlotFacts;
import io.tamada.ha.port.SlotPlan;
import io.tamada.pg.action.Action;
import io.tamada.pg.replication.SlotStep.Reason;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SlotChangesTest {

    private static final SlotDefinition PHYSICAL = new SlotDefinition.Physical(null);
    private static final SlotDefinition LOGICAL =
            new SlotDefinition.Logical("shop", "pgoutput", null);

    private static Set<String> words(@Nullable String text) {
        return text == null ? Set.of() : new HashSet<>(Arrays.asList(text.split(" +", -1)));
    }

    /// A slot at position 10.
    private static SlotFacts slot(Set<String> is) {
        boolean logical = is.contains("logical");
        return new SlotFacts(
                logical,
                is.contains("active"),
                is.contains("unreserved") ? null : Lsn.of(10),
                logical ? "shop" : null,
                logical ? (is.contains("other-plugin") ? "wal2json" : "pgoutput") : null,
                is.contains("xmin"),
                is.contains("failover"),
                is.contains("synced"),
                is.contains("lost"),
                false,
                is.contains("expiring"));
    }

    private static SlotPlan.Wanted wanted(Set<String> is) {
        Lsn position =
                is.contains("ahead")
                        ? Lsn.of(20)
                        : is.contains("same") ? Lsn.of(10) : is.contains("zero") ? Lsn.ZERO : null;
        return new SlotPlan.Wanted(
                is.contains("logical") ? LOGICAL : PHYSICAL, position, is.contains("used"));
    }

    private static String brief(SlotStep step) {
        return step instanceof SlotStep.Drop(_, Reason reason)
                ? reason.name()
                : step.getClass().getSimpleName();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    # server            | the slot is                 | it should be   | steps
                    primary             |                             | physical used  | Create
                    primary             |                             | logical used   | Create
                    primary             |                             | logical ahead  |
                    standby             |                             | logical ahead  |
                    standby copy-failed |                             | logical ahead  | Report
                    standby copy-failed |                             | logical zero   |
                    primary             | physical                    |                | NOT_REQUIRED
                    primary             | physical active             |                |
                    primary keep        | physical                    |                |
                    primary ignored     | physical                    |                |
                    primary unprobed    | logical                     |                |
                    primary             | logical failover            |                |
                    primary absent      | physical                    |                | FILLS_DISK
                    primary absent      | physical active             |                | EndSender
                    primary absent keep | physical active             |                |
                    primary absent      | physical                    | physical used  |
                    primary             | logical other-plugin        | logical used   | Report
                    standby             | logical other-plugin        | logical ahead  | Report
                    primary             | logical                     | physical used  | Report
                    primary             | physical                    | logical used   | OTHER_DEFINITION Create
                    primary             | physical active             | logical used   | Report
                    primary             | logical other-plugin active | logical used   | Report
                    primary             | logical failover            | physical ahead | Report
                    primary             | physical lost               | physical used  | INVALIDATED Create
                    primary keep        | physical lost               | physical used  | INVALIDATED Create
                    primary             | physical lost active        | physical used  | DropInUse Create
                    primary keep        | physical lost active        | physical used  | DropInUse Create
                    primary ignored     | physical lost active        | physical used  |
                    primary             | logical lost                | logical same   |
                    standby             | logical lost                | logical ahead  | COPY_INVALIDATED
                    standby keep        | logical lost                | logical same   |
                    standby             | logical expiring            | logical same   | AdvanceCopy
                    standby             | logical expiring            | logical zero   |
                    standby             | physical expiring           | physical same  | Advance
                    standby             | physical expiring           | physical       |
                    primary             | physical expiring           | physical same used |
                    standby             | physical xmin               | physical ahead | HOLDS_BACK_VACUUM Create
                    standby leaderless  | physical xmin               | physical ahead |
                    primary             | physical xmin               | physical used  |
                    standby             | physical unreserved         | physical ahead | RESERVES_NO_WAL Create
                    standby version-10  | physical unreserved         | physical ahead |
                    standby             | logical failover            | logical ahead  | LEFT_BY_PRIMARY
                    standby             | logical failover            | logical zero   |
                    standby leaderless  | logical failover            | logical same   |
                    standby             | logical failover synced     | logical ahead  |
                    standby             | physical                    | physical ahead | Advance
                    standby keep        | physical                    | physical ahead | Advance
                    standby             | physical                    | physical same  |
                    standby             | physical active             | physical ahead |
                    standby version-10  | physical                    | physical ahead |
                    standby             | logical                     | logical ahead  | AdvanceCopy
                    primary             | logical                     | logical ahead  |
                    """)
    void the_steps_bring_a_slot_in_line_with_the_plan(
            String server, @Nullable String is, @Nullable String should, @Nullable String steps) {
        Set<String> given = words(server);
        SlotChanges.Facts facts =
                new SlotChanges.Facts(
                        given.contains("version-10") ? 100_000 : 170_000,
                        given.contains("standby"),
                        is == null ? Map.of() : Map.of("s", slot(words(is))),
                        5,
                        given.contains("unprobed") ? Set.of() : Set.of("s"),
                        given.contains("copy-failed") ? "refused" : null);
        SlotPlan plan =
                new SlotPlan(
                        should == null ? Map.of() : Map.of("s", wanted(words(should))),
                        given.contains("ignored")
                                ? List.of(new SlotDefinition.Matcher("s", null, null, null))
                                : List.of(),
                        given.contains("keep"),
                        !given.contains("leaderless"),
                        given.contains("absent") ? Set.of("s") : Set.of(),
                        false);

        assertThat(
                        String.join(
                                " ",
                                SlotChanges.of(facts, plan).stream()
                                        .map(SlotChangesTest::brief)
                                        .toList()))
                .isEqualTo(steps == null ? "" : steps);
    }

    /// The members `y` and `z` are absent, and `z` is further behind.
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    # free | existing | live  | keep  | steps
                    0      | y z      | a     | false | NO_ROOM z, Create a
                    0      | y z      | a b c | false | NO_ROOM z, NO_ROOM y, Report c, Create a, Create b
                    0      | y z      | a     | true  | Report a
                    1      | y z      | a     | false | Create a
                    2      | y        | a     | false | Create a
                    3      | y        | a     | false | Create z, Create a
                    """)
    void slots_of_absent_members_are_dropped_when_slots_run_out(
            int free, String existing, String live, boolean keep, String steps) {
        Map<String, SlotFacts> slots = new HashMap<>();
        words(existing)
                .forEach(name ->
                        slots.put(
                                name, SlotFacts.physical(false, Lsn.of(name.equals("z") ? 1 : 2))));
        Map<String, SlotPlan.Wanted> wanted = new HashMap<>();
        words(live + " y z").forEach(name -> wanted.put(name, wanted(Set.of("used"))));

        List<SlotStep> planned =
                SlotChanges.of(
                        new SlotChanges.Facts(170_000, false, slots, free, slots.keySet(), null),
                        new SlotPlan(wanted, List.of(), keep, true, Set.of("y", "z"), false));

        assertThat(planned)
                .map(step -> brief(step) + " " + step.slot())
                .containsExactly(steps.split(", ", -1));
    }

    @Test
    void a_pause_allows_only_the_drop_of_a_slot_that_cannot_be_advanced() {
        assertThat(Reason.values())
                .filteredOn(reason -> reason.action().inPause() == Action.InPause.ALLOWED)
                .containsExactlyInAnyOrder(
                        Reason.INVALIDATED,
                        Reason.HOLDS_BACK_VACUUM,
                        Reason.RESERVES_NO_WAL,
                        Reason.LEFT_BY_PRIMARY,
                        Reason.COPY_LACKS_WAL);
    }

    @Test
    void drops_a_copy_only_if_its_wal_is_missing() {
        assertThat(SlotChanges.afterFailedAdvance("s", "58P01", "no such file"))
                .isEqualTo(new SlotStep.Drop("s", Reason.COPY_LACKS_WAL));
        assertThat(SlotChanges.afterFailedAdvance("s", "57014", "canceled"))
                .isEqualTo(new SlotStep.Report("s", "could not advance s: canceled"));
    }

    @Test
    void drops_verified_copies_whose_options_differ_from_the_leaders() {
        assertThat(
                        SlotChanges.ofOutdatedCopies(
                                Set.of("changed", "same", "only-here"),
                                Map.of(
                                        "changed",
                                        "f",
                                        "same",
                                        "f",
                                        "only-here",
                                        "f",
                                        "unverified",
                                        "f"),
                                Map.of("changed", "t", "same", "f", "unverified", "t")))
                .containsExactly(new SlotStep.Drop("changed", Reason.OTHER_OPTIONS));
    }
}
