package io.tamada.ha.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.dcs.ScriptedStore;
import io.tamada.ha.model.Alarm;
import io.tamada.ha.model.Alarm.Severity;
import io.tamada.ha.model.AlarmCode;
import io.tamada.ha.model.ClusterSettings;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.Finding;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberSettings;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.PostgresState;
import io.tamada.ha.model.StorageFault;
import io.tamada.ha.model.internal.MemberExtras;
import io.tamada.ha.policy.Decision;
import io.tamada.ha.policy.Evidence;
import io.tamada.ha.policy.Memory;
import io.tamada.ha.policy.Observation;
import io.tamada.ha.policy.Rule;
import io.tamada.ha.policy.Step;
import io.tamada.ha.policy.StoreAnswer;
import io.tamada.ha.policy.TaskView;
import io.tamada.ha.port.PostgresFacts;
import io.tamada.ha.upgrade.UpgradeView;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.assertj.core.groups.Tuple;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// The log shows every alarm that a member publishes, without repeating it in each HA cycle.
class AlarmsTest {

    private static final Finding NO_MAJORITY =
            AlarmCode.DCS_NO_MAJORITY.finding("no majority", "start the voters");

    private StoreAnswer store = new StoreAnswer.Silent("no response");
    private LocalPostgres postgres = new LocalPostgres.NoData(null);
    private final List<String> lines = new ArrayList<>();
    private final Alarms alarms = new Alarms(new RecordingLogger("", lines), "demo");

    @Test
    void a_member_without_an_alarm_logs_nothing() {
        assertThat(cycle(0, null)).isNull();
        assertThat(lines).isEmpty();
    }

    @Test
    void the_published_alarm_is_logged() {
        assertThat(cycle(0, "the disk is full", "a slot is lost"))
                .startsWith("the disk is full; ")
                .endsWith("; a slot is lost");
        assertThat(lines)
                .containsExactly(
                        "WARNING ALARM: " + cycle(0, "the disk is full", "a slot is lost"));
    }

    @Test
    void an_alarm_that_differs_only_in_a_number_is_logged_once_a_minute() {
        for (int second = 30; second < 100; second += 10) {
            assertThat(cycle(second, null, "blocked for " + second + " s")).contains(second + " s");
        }
        assertThat(lines)
                .containsExactly(
                        "WARNING ALARM: blocked for 30 s", "WARNING ALARM: blocked for 90 s");
    }

    @Test
    void another_alarm_is_logged_immediately() {
        assertThat(cycle(0, null, "slot node2 is lost")).isNotNull();
        assertThat(cycle(1, null, "slot node3 is lost")).isNotNull();
        assertThat(lines)
                .containsExactly(
                        "WARNING ALARM: slot node2 is lost", "WARNING ALARM: slot node3 is lost");
    }

    @Test
    void all_alarms_are_published_each_with_its_own_start() {
        assertThat(alarms(10, "the disk is full")).hasSize(1);
        assertThat(alarms(20, "the disk is full", "a slot is lost"))
                .extracting(Alarm::code, Alarm::since)
                .containsExactly(
                        Tuple.tuple("storage_fault", Instant.ofEpochSecond(10)),
                        Tuple.tuple("other", Instant.ofEpochSecond(20)));
        assertThat(alarms(30, null)).isEmpty();
        assertThat(alarms(40, "the disk is full"))
                .extracting(Alarm::since)
                .containsExactly(Instant.ofEpochSecond(40));
    }

    @Test
    void many_problems_of_one_kind_are_bounded() {
        assertThat(alarms(0, null, "a b c d e f g h i j k l".split(" "))).hasSize(10);
    }

    @Test
    void a_condition_is_a_note_until_it_has_outlasted_its_grace() {
        store = new StoreAnswer.Seen(ClusterView.EMPTY);
        assertThat(severities(0, NO_MAJORITY)).containsExactly(Severity.NOTE);
        assertThat(severities(29, NO_MAJORITY)).containsExactly(Severity.NOTE);
        assertThat(lines).containsExactly("INFO Note: no majority");

        assertThat(severities(30, NO_MAJORITY)).containsExactly(Severity.CRITICAL);
        assertThat(lines)
                .endsWith(
                        "ERROR Error communicating with DCS",
                        "WARNING ALARM: no majority; start the voters");

        assertThat(severities(31)).isEmpty();
        assertThat(severities(62, NO_MAJORITY)).containsExactly(Severity.NOTE);
        assertThat(severities(91, NO_MAJORITY)).containsExactly(Severity.NOTE);
    }

    @Test
    void a_commit_that_waits_for_the_clone_of_the_first_standby_is_a_note() {
        Finding waiting = AlarmCode.COMMITS_WAITING.finding("a commit waits", "check the standbys");
        MemberStatus cloning =
                MemberStatus.builder(MemberName.of("other"))
                        .state(PostgresState.CREATING_REPLICA)
                        .build();
        store = new StoreAnswer.Seen(ClusterView.builder().member(cloning).build());
        assertThat(severities(0, waiting)).containsExactly(Severity.NOTE);

        store = new StoreAnswer.Seen(ClusterView.EMPTY);
        assertThat(severities(10, waiting)).containsExactly(Severity.NOTE);
        assertThat(severities(30, waiting))
                .contains(Severity.CRITICAL)
                .doesNotContain(Severity.NOTE);
    }

    @Test
    void a_fault_that_keeps_coming_back_becomes_an_alarm() {
        store = new StoreAnswer.Seen(ClusterView.EMPTY);
        assertThat(severities(0, NO_MAJORITY)).containsExactly(Severity.NOTE);
        assertThat(severities(20)).isEmpty();
        assertThat(severities(25, NO_MAJORITY)).containsExactly(Severity.NOTE);
        assertThat(severities(40, NO_MAJORITY)).containsExactly(Severity.CRITICAL);
        assertThat(severities(45)).isEmpty();
        assertThat(severities(50, NO_MAJORITY)).containsExactly(Severity.CRITICAL);
    }

    @Test
    void short_interruptions_by_planned_work_do_not_add_up() {
        store = new StoreAnswer.Seen(ClusterView.EMPTY);
        for (int second = 0; second < 600; second += 40) {
            assertThat(severities(second, NO_MAJORITY)).containsExactly(Severity.NOTE);
            assertThat(severities(second + 20)).isEmpty();
        }
    }

    @Test
    void an_agent_that_starts_waits_a_minute_for_the_other_voters() {
        assertThat(severities(0, NO_MAJORITY)).containsExactly(Severity.NOTE);
        assertThat(severities(59, NO_MAJORITY)).containsExactly(Severity.NOTE);
        assertThat(severities(60, NO_MAJORITY)).containsExactly(Severity.CRITICAL);
    }

    @Test
    void a_new_cluster_lacks_its_majority_without_an_alarm_while_it_awaits_its_partners() {
        Finding awaits = AlarmCode.DCS_AWAITS_PARTNERS.finding("waits", "");
        assertThat(severities(0, NO_MAJORITY, awaits.as(Severity.NOTE)))
                .containsOnly(Severity.NOTE);
        assertThat(severities(500, NO_MAJORITY, awaits.as(Severity.NOTE)))
                .containsOnly(Severity.NOTE);
        assertThat(severities(600, NO_MAJORITY, awaits)).containsOnly(Severity.CRITICAL);
    }

    @Test
    void the_grace_period_begins_when_a_finding_is_no_longer_reported_as_a_note() {
        store = new StoreAnswer.Seen(ClusterView.EMPTY);
        Finding starved = AlarmCode.STANDBY_WITHOUT_WAL.finding("no WAL", "");
        assertThat(severities(0, starved.as(Severity.NOTE))).containsExactly(Severity.NOTE);
        assertThat(severities(100, starved)).containsExactly(Severity.NOTE);
        assertThat(severities(115, starved)).containsExactly(Severity.CRITICAL);
    }

    @Test
    void a_fault_of_one_member_is_a_warning_on_a_standby() {
        Alarm full = alarms(0, "the disk is full").getFirst();
        assertThat(full.severity()).isEqualTo(Severity.CRITICAL);
        assertThat(full.onStandby().severity()).isEqualTo(Severity.WARNING);
        assertThat(full.onStandby().disablesMember()).isTrue();
        assertThat(AlarmCode.DATA_DIVERGED.finding("", "").since(null).onStandby().severity())
                .isEqualTo(Severity.CRITICAL);
    }

    @Test
    void an_expired_certificate_or_a_read_only_default_does_not_disable_a_member() {
        for (AlarmCode code : List.of(AlarmCode.CERTIFICATE_EXPIRED, AlarmCode.PRIMARY_READ_ONLY)) {
            Alarm alarm = code.finding("", "").since(null);
            assertThat(alarm.severity()).isEqualTo(Severity.CRITICAL);
            assertThat(alarm.disablesMember()).as(code.id()).isFalse();
        }
        assertThat(AlarmCode.DATA_DIVERGED.finding("", "").since(null).disablesMember()).isTrue();
    }

    @Test
    void a_former_primary_that_may_still_accept_writes_keeps_its_critical_alarm() {
        store = new StoreAnswer.Seen(ClusterView.builder().leader(MemberName.of("other")).build());
        Finding stuck = AlarmCode.NO_PROGRESS.finding("the shutdown makes no progress", "");

        postgres = new LocalPostgres.Stopping(null, true);
        assertThat(severities(0, stuck)).containsExactly(Severity.CRITICAL);

        postgres = new LocalPostgres.Stopping(null, false);
        assertThat(severities(1, stuck)).containsExactly(Severity.WARNING);
    }

    @Test
    void a_note_is_not_in_the_fields_that_earlier_releases_read() {
        List<Alarm> all = alarms(0, null, List.of(NO_MAJORITY));
        Map<String, @Nullable Object> published =
                MemberExtras.builder().alarm(Alarms.text(all)).alarms(all).build().document();

        assertThat(published).containsKey("notes").doesNotContainKeys("alarm", "alarms");
        assertThat(MemberExtras.parse(published).alarms()).isEqualTo(all);
    }

    private @Nullable String cycle(int second, @Nullable String storageFault, String... problems) {
        return Alarms.text(alarms(second, storageFault, problems));
    }

    private List<Alarm> alarms(int second, @Nullable String storageFault, String... problems) {
        return alarms(
                second,
                storageFault,
                Stream.of(problems)
                        .<Finding>map(text -> AlarmCode.OTHER.finding(text, ""))
                        .toList());
    }

    private List<Severity> severities(int second, Finding... reported) {
        return alarms(second, null, List.<Finding>of(reported)).stream()
                .map(Alarm::severity)
                .toList();
    }

    private List<Alarm> alarms(int second, @Nullable String storageFault, List<Finding> reported) {
        Observation seen = observation(second, store, postgres, storageFault);
        Step step =
                new Step(
                        new Decision.Hold(Rule.FOLLOWS, Duration.ZERO),
                        Memory.EMPTY,
                        "waiting",
                        List.of());
        return alarms.of(seen, step, seen.postgres(), reported);
    }

    static Observation observation(int second, StoreAnswer store, @Nullable String storageFault) {
        return observation(second, store, new LocalPostgres.NoData(null), storageFault);
    }

    private static Observation observation(
            int second, StoreAnswer store, LocalPostgres postgres, @Nullable String storageFault) {
        return new Observation(
                MemberSettings.of(MemberName.of("me"), "", ""),
                ClusterSettings.of(ConfigDocument.EMPTY),
                ConfigDocument.EMPTY,
                store,
                new ScriptedStore().capabilities(),
                postgres,
                null,
                false,
                TaskView.IDLE,
                List.of(),
                true,
                Duration.ZERO,
                PostgresFacts.builder()
                        .storageFault(
                                storageFault == null
                                        ? null
                                        : new StorageFault(storageFault, true, Duration.ZERO))
                        .build(),
                UpgradeView.NONE,
                null,
                null,
                false,
                Evidence.NONE,
                Memory.EMPTY,
                Duration.ofSeconds(second).toNanos(),
                Instant.ofEpochSecond(second));
    }
}
