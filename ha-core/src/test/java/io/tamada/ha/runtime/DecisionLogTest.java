package io.tamada.ha.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.journal.JournalSink;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberSettings;
import io.tamada.ha.policy.CoordinationStep;
import io.tamada.ha.policy.Decision;
import io.tamada.ha.policy.Memory;
import io.tamada.ha.policy.Rule;
import io.tamada.ha.policy.Step;
import io.tamada.ha.policy.StoreAnswer;
import io.tamada.ha.port.Mailbox;
import io.tamada.ha.port.PostgresOrder;
import io.tamada.ha.port.Watchdog;
import io.tamada.ha.time.SystemTime;
import io.tamada.ha.time.TimeSource;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/// What the HA loop logs for a scripted sequence of decisions.
class DecisionLogTest {

    private static final MemberName ME = MemberName.of("me");
    private static final Step LEADS =
            step(
                    new Decision.Hold(Rule.LEADS, Duration.ZERO),
                    "no action. I am (me), the leader with the lock");
    private static final Step ARM =
            step(new Decision.Guard(Rule.BOOTSTRAP_GUARD, true), Rule.BOOTSTRAP_GUARD.sentence());

    private final List<String> lines = new ArrayList<>();

    @Test
    void the_heartbeat_starts_with_patronis_text_and_ends_with_the_rule() throws Exception {
        runCycle(Watchdog.NONE, LEADS);
        assertThat(lines)
                .containsExactly(
                        "INFO Lock owner: None; I am me",
                        "INFO no action. I am (me), the leader with the lock [rule=leads]");
    }

    @Test
    void an_unchanged_no_action_is_logged_once_a_minute_and_a_new_reason_at_once() {
        DecisionLog log =
                new DecisionLog(new RecordingLogger("", lines), new RecordingLogger("", lines));
        StoreAnswer store = new StoreAnswer.Seen(ClusterView.EMPTY);
        for (int second = 0; second <= 70; second += 10) {
            log.decided(AlarmsTest.observation(second, store, null), LEADS);
        }
        assertThat(lines).filteredOn(line -> line.contains("no action")).hasSize(2);

        log.decided(
                AlarmsTest.observation(80, store, null),
                step(LEADS.decision(), LEADS.says(), "b is behind"));
        assertThat(lines).contains("INFO b is behind [rule=leads]");
    }

    @Test
    void a_long_checkpoint_after_a_promotion_does_not_fill_the_log() {
        DecisionLog log =
                new DecisionLog(new RecordingLogger("", lines), new RecordingLogger("", lines));
        StoreAnswer store = new StoreAnswer.Seen(ClusterView.EMPTY);
        Rule rule = Rule.CHECKPOINT_AFTER_PROMOTE;
        Step checkpoint =
                step(
                        new Decision.Operate(rule, new PostgresOrder.StartCheckpoint()),
                        rule.sentence());
        for (int second = 0; second < 10; second++) {
            log.decided(AlarmsTest.observation(second, store, null), checkpoint);
            log.decided(AlarmsTest.observation(second, store, null), LEADS);
        }

        assertThat(lines).hasSize(2);
    }

    @Test
    void reasons_carry_the_rule_and_an_alarm_is_not_repeated_in_each_cycle() throws Exception {
        runCycle(
                Watchdog.NONE,
                step(
                        new Decision.Hold(Rule.FOLLOWS, Duration.ZERO),
                        "waiting",
                        "b is behind",
                        "no WAL"));
        assertThat(lines)
                .endsWith("INFO b is behind [rule=follows]", "INFO waiting [rule=follows]");
    }

    @Test
    void patronis_alert_lines_keep_their_text_and_level() throws Exception {
        runCycle(
                Watchdog.NONE,
                step(
                        new Decision.Coordinate(Rule.LEASE_GONE, new CoordinationStep.Abandon()),
                        "lost"),
                step(new Decision.Exit(Rule.DUPLICATE_NAME, 1), "duplicate"));
        assertThat(lines)
                .containsExactly(
                        "ERROR failed to update leader lock",
                        "INFO lost [rule=lease_gone]",
                        "DEBUG lost [rule=lease_gone]",
                        "critical ERROR Can't start; there is already a node named 'me' running",
                        "INFO duplicate [rule=duplicate_name]");
    }

    @Test
    void fencing_is_not_mentioned_without_a_watchdog() throws Exception {
        runCycle(
                Watchdog.NONE,
                ARM,
                step(new Decision.Guard(Rule.GUARD, true), Rule.GUARD.sentence()),
                LEADS);
        assertThat(lines).isNotEmpty().noneMatch(line -> line.contains("fencing"));
    }

    @Test
    void fencing_is_logged_for_a_watchdog_that_starts_on_activation() throws Exception {
        runCycle(new Device(true), ARM, LEADS);
        assertThat(lines).contains("INFO " + ARM.says() + " [rule=bootstrap_guard]");
    }

    @Test
    void a_failed_activation_is_logged() throws Exception {
        runCycle(new Device(false), ARM, LEADS);
        assertThat(lines).contains("DEBUG " + ARM.says() + " -> failed [rule=bootstrap_guard]");
    }

    private static Step step(Decision decision, String message, String... reasons) {
        Set<String> alarms = Set.of("no WAL");
        return new Step(
                decision, Memory.EMPTY, message, List.of(reasons), Set.of(), alarms, Map.of());
    }

    private void runCycle(Watchdog watchdog, Step... steps) throws InterruptedException {
        TimeSource time = new SystemTime();
        Mailbox mailbox = new WakeUpQueue(time, Duration.ofSeconds(1));
        Iterator<Step> script = List.of(steps).iterator();
        EngineContext context = StubContext.of(ME, time, mailbox, watchdog, _ -> script.next());
        TaskSlot tasks =
                new TaskSlot(
                        context.postgres(), context.watchdog(), context.threads(), time, mailbox);
        Requests requests = new Requests();
        FailsafeVoteState votes = new FailsafeVoteState(ME, time);
        Observer observer =
                new Observer(context, MemberSettings.of(ME, "", ""), tasks, requests, votes);
        Journal journal = new Journal(JournalSink.NONE);
        StatusPublisher status = new StatusPublisher(context, observer, tasks, journal, "test");
        DecisionLog log =
                new DecisionLog(
                        new RecordingLogger("", lines), new RecordingLogger("critical ", lines));
        // A cycle that is not routine runs the policy exactly once per decision.
        mailbox.post(Mailbox.WakeReason.REQUEST);
        var _ =
                new HaLoop(context, observer, tasks, requests, votes, journal, status, log)
                        .runCycle();
    }

    private static final class Device implements Watchdog {
        private final boolean available;
        private boolean armed;

        Device(boolean available) {
            this.available = available;
        }

        @Override
        public boolean activate(Duration ttl, Duration loopWait) {
            armed = available;
            return available;
        }

        @Override
        public void keepAlive(long edgeNanos) {}

        @Override
        public void disable() {
            armed = false;
        }

        @Override
        public boolean isHealthy() {
            return available;
        }

        @Override
        public boolean isFencing() {
            return armed;
        }

        @Override
        public void close() {}
    }
}
