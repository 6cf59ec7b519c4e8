package io.tamada.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.client.Changed;
import io.tamada.client.ClientException.InvalidRequest;
import io.tamada.client.ClusterClient;
import io.tamada.client.ClusterSnapshot;
import io.tamada.client.ConfigTrial;
import io.tamada.client.Operation;
import io.tamada.client.OperationResult;
import io.tamada.client.Operations;
import io.tamada.client.Outcome;
import io.tamada.client.Reason;
import io.tamada.client.SwitchoverCheck;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The DCS has no cluster of the name that the user has given.
class MissingClusterTest {

    private static final String MESSAGE =
            "Cluster 'batman' does not exist in the DCS; check the cluster name and the namespace";

    /// The methods that show a state or wait for one, and those that need no cluster.
    private static final Set<String> OTHERS =
            Set.of(
                    """
                    fromConfig fromDocument withTimeout scope isCitus group prepare close \
                    snapshot snapshots survey state members health awaitHealthy watch onChange \
                    explain reports versions agentPid storeServers removeStoreServer\
                    """
                            .split(" "));

    @TempDir private Path home;
    private CtlFixture bench;

    @BeforeEach
    void begin() {
        bench = new CtlFixture(home);
    }

    @AfterEach
    void end() {
        bench.close();
    }

    static Stream<Method> operations() {
        return Stream.of(ClusterClient.class, Operations.class)
                .flatMap(type -> Stream.of(type.getMethods()))
                .filter(method -> method.getDeclaringClass() != Object.class)
                .filter(method -> !OTHERS.contains(method.getName()));
    }

    @ParameterizedTest
    @MethodSource("operations")
    void every_operation_of_the_client_fails_in_the_same_way(Method method) throws Exception {
        try (ClusterClient client = bench.client()) {
            Object result = call(client, method);

            if (result instanceof SwitchoverCheck check) {
                assertThat(check.toString()).contains(MESSAGE);
            } else {
                assertThat(result).isEqualTo(refusal(Reason.NO_SUCH_CLUSTER, MESSAGE));
            }
        }
        assertThat(bench.store("/service/batman").entries()).isEmpty();
    }

    private static OperationResult refusal(Reason reason, @Nullable String message) {
        return new OperationResult(
                Outcome.REFUSED, reason, Changed.NO, false, String.valueOf(message));
    }

    private static Object call(ClusterClient client, Method method) throws Exception {
        Object target = method.getDeclaringClass() == Operations.class ? client.prepare() : client;
        Map<Class<?>, Object> samples =
                Map.of(
                        boolean.class,
                        true,
                        int.class,
                        1,
                        Map.class,
                        Map.of("nofailover", true),
                        String.class,
                        "pg1",
                        ConfigTrial.class,
                        ConfigTrial.NONE,
                        ClusterSnapshot.class,
                        client.snapshot());
        // The other arguments are null, because the cluster is looked for first.
        Object[] arguments = Arrays.stream(method.getParameterTypes()).map(samples::get).toArray();
        try {
            Object result = method.invoke(target, arguments);
            return result instanceof Operation<?> prepared ? prepared.run() : result;
        } catch (InvocationTargetException e) {
            if (e.getCause() instanceof InvalidRequest refused) {
                return refusal(refused.reason(), refused.getMessage());
            }
            throw e;
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "chaos batman --force",
                "demote-cluster batman --host west --force",
                "doctor batman",
                "drain batman pg1 --force",
                "undrain batman pg1 --force",
                "tag batman pg1 nosync=true --force",
                "dsn batman",
                "edit-config batman -s ttl=40 --force",
                "edit-config batman --check",
                "edit-config batman --history",
                "failover batman --candidate pg1 --force",
                "flush batman restart --force",
                "flush batman switchover --force",
                "history batman",
                "pause batman",
                "promote-cluster batman --force",
                "query batman -c select",
                "reinit batman pg1 --force",
                "reload batman --force",
                "remove batman",
                "remove-member batman pg1 --force",
                "restart batman --force",
                "restart batman --rolling --force",
                "resume batman",
                "show-config batman",
                "switchover batman --force",
                "switchover batman --dry-run",
                "upgrade batman --status",
                "version batman",
                "why batman"
            })
    void every_command_fails_in_the_same_way(String command) {
        CtlFixture.CommandRun ran = bench.run(command);

        assertThat(ran.err()).isEqualTo("Error: " + MESSAGE + "\n");
        assertThat(ran.code()).isEqualTo(1);
    }

    @Test
    void a_program_can_wait_until_the_cluster_has_been_created() {
        try (ClusterClient client = bench.client()) {
            assertThat(client.members()).isEmpty();
            assertThat(client.awaitHealthy(Duration.ofSeconds(1)).reason())
                    .isEqualTo(Reason.TIMED_OUT);

            bench.pair();

            client.requireCluster();
            assertThat(client.members()).hasSize(2);
        }
    }

    @Test
    void watch_shows_the_cluster_once_it_has_been_created() {
        assertThat(bench.whileWaiting(1, bench::pair).run("watch batman").out()).contains("pg0");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    status   | {"optime": 100}
                    sync     | {"leader": "pg0", "sync_standby": "pg1"}
                    failsafe | {"pg0": "http://127.0.0.1:8008/patroni"}
                    failover | {"member": "pg1"}
                    history  | [[1, 100, "no recovery target specified"]]
                    config   | not JSON
                    """)
    void remove_deletes_the_last_key_of_a_cluster(String key, String value) {
        bench.key(key, value);

        assertThat(bench.run("remove batman", "batman", "Yes I am aware").code()).isZero();
        assertThat(bench.store("/service/batman").entries()).isEmpty();
    }

    @Test
    void patronictl_has_no_switchover_to_flush() {
        CtlFixture.CommandRun ran = bench.asPatronictl().run("flush batman switchover");

        assertThat(ran.out()).isEqualTo("No pending scheduled switchover\n");
        assertThat(ran.code()).isZero();
    }

    @Test
    void patronictl_shows_an_empty_cluster() {
        bench.asPatronictl();

        assertThat(bench.run("list batman").out()).contains("Cluster: batman (uninitialized)");
        assertThat(Stream.of("list", "topology", "history", "show-config", "version batman"))
                .allSatisfy(command -> assertThat(bench.run(command).code()).isZero());
        assertThat(bench.run("remove batman", "batman", "Yes I am aware").code()).isZero();
    }
}
