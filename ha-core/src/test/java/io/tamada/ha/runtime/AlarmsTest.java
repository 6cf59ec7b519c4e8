package io.tamada.ha.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.dcs.ScriptedStore;
import io.tamada.ha.model.Alarm;
import io.tamada.ha.model.AlarmCode;
import io.tamada.ha.model.ClusterSettings;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberSettings;
import io.tamada.ha.model.StorageFault;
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
import java.util.stream.Stream;
import org.assertj.core.groups.Tuple;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// The log shows every alarm that a member publishes, without repeating it in each HA cycle.
class AlarmsTest {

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

    private @Nullable String cycle(int second, @Nullable String storageFault, String... problems) {
        return Alarms.text(alarms(second, storageFault, problems));
    }

    private List<Alarm> alarms(int second, @Nullable String storageFault, String... problems) {
        LocalPostgres postgres = new LocalPostgres.NoData(null);
        Observation seen =
                new Observation(
                        MemberSettings.of(MemberName.of("me"), "", ""),
                        ClusterSettings.of(ConfigDocument.EMPTY),
                        ConfigDocument.EMPTY,
                        new StoreAnswer.Silent("no response"),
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
                                                : new StorageFault(
                                                        storageFault, true, Duration.ZERO))
                                .build(),
                        UpgradeView.NONE,
                        null,
                        null,
                        false,
                        Evidence.NONE,
                        Memory.EMPTY,
                        Duration.ofSeconds(second).toNanos(),
                        Instant.ofEpochSecond(second));
        Step step =
                new Step(
                        new Decision.Hold(Rule.FOLLOWS, Duration.ZERO),
                        Memory.EMPTY,
                        "waiting",
                        List.of());
        return alarms.of(
                seen,
                step,
                postgres,
                Stream.of(problems).map(text -> AlarmCode.OTHER.problem(text, "")).toList());
    }
}
