package io.tamada.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.HaAgent;
import io.tamada.ha.HaStatus;
import io.tamada.ha.OperatorRequest;
import io.tamada.ha.model.AlarmCode;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.Finding;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberSettings;
import io.tamada.ha.port.PostgresControl;
import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.port.internal.ForwardingPostgresControl;
import io.tamada.ha.port.internal.NoPeers;
import io.tamada.ha.time.SystemTime;
import io.tamada.ha.time.TimeSource;
import io.tamada.testkit.internal.Eventually;
import io.tamada.testkit.internal.IdlePostgres;
import io.tamada.testkit.internal.InMemoryStore;
import io.tamada.testkit.internal.StoreNetwork;
import io.tamada.testkit.internal.Waiter;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// People are told of what a member can't mend by itself, though its engine goes on.
class AlarmTest {

    private static final String REFUSAL = "no pg_hba.conf entry for replication";

    private final TimeSource time = new SystemTime();
    private final Waiter waiter = Waiter.sleeping(time);
    private final InMemoryStore store = new InMemoryStore(time);

    private HaAgent agent(String name, Class<? extends PostgresTask> fails) {
        return agent(name, new IdlePostgres(task -> fails.isInstance(task) ? REFUSAL : null));
    }

    private HaAgent agent(String name, PostgresControl server) {
        MemberName member = MemberName.of(name);
        return HaAgent.builder()
                .scope("refused")
                .member(
                        MemberSettings.of(
                                member,
                                "http://" + name + "/patroni",
                                "postgres://" + name + "/postgres"))
                .store(store.dcs(member, Duration.ofSeconds(3), waiter, StoreNetwork.PERFECT))
                .postgres(server)
                .peers(new NoPeers())
                .config(ConfigDocument.of(Map.of("ttl", 3L, "loop_wait", 1L, "retry_timeout", 1L)))
                .build();
    }

    /// A server is a standby before its start task ends. Until then, requests are refused as busy.
    private static boolean isIdleStandby(HaStatus status) {
        return status.postgres() instanceof LocalPostgres.Standby && status.task() == null;
    }

    @Test
    void an_operator_wants_a_new_copy_and_the_source_refuses() {
        try (HaAgent leader = agent("a", PostgresTask.Reinitialize.class);
                HaAgent standby = agent("b", PostgresTask.Reinitialize.class)) {
            leader.start();
            Eventually.await("a leader", () -> leader.status().leaseExpiryNanos() != null);
            standby.start();
            Eventually.await("a standby without a task", () -> isIdleStandby(standby.status()));

            assertThat(standby.request(new OperatorRequest.Reinitialize(false, false)))
                    .succeedsWithin(Eventually.LIMIT)
                    .isEqualTo(
                            new OperatorRequest.Outcome.Refused(
                                    OperatorRequest.Reason.FAILED,
                                    "reinitialize failed: " + REFUSAL));

            Eventually.await("an alarm", () -> standby.status().alarm() != null);
            assertThat(standby.status().alarm())
                    .startsWith("reinitialization failed")
                    .contains(REFUSAL);
            assertThat(standby.status().postgres()).isInstanceOf(LocalPostgres.Standby.class);
        }
    }

    @Test
    void a_new_member_gets_no_data() {
        try (HaAgent leader = agent("a", PostgresTask.Clone.class);
                HaAgent standby = agent("b", PostgresTask.Clone.class)) {
            leader.start();
            Eventually.await("a leader", () -> leader.status().leaseExpiryNanos() != null);
            standby.start();

            Eventually.await("an alarm", () -> standby.status().alarm() != null);
            assertThat(standby.status().alarm()).startsWith("there is no data").contains(REFUSAL);
            assertThat(leader.status().alarm()).isNull();
        }
    }

    @Test
    void a_server_runs_with_less_than_its_settings_say() {
        List<Finding> problems =
                Stream.of("work_mem", "jit", "no_such", "lc_messages", "fsync")
                        .map(name -> AlarmCode.OTHER.finding(name, ""))
                        .toList();
        PostgresControl server =
                new ForwardingPostgresControl(new IdlePostgres()) {
                    @Override
                    public List<Finding> currentProblems() {
                        return problems;
                    }
                };
        try (HaAgent leader = agent("a", server)) {
            leader.start();
            Eventually.await("a leader", () -> leader.status().leaseExpiryNanos() != null);
            assertThat(leader.status().alarm())
                    .isEqualTo("work_mem; jit; no_such; and 2 more in the log");
        }
    }
}
