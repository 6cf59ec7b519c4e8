package io.tamada.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tamada.client.jdbc.PrimaryDataSource;
import io.tamada.dcs.internal.AccessDenial;
import io.tamada.ha.dcs.DcsProvider;
import io.tamada.ha.dcs.DcsProviders;
import io.tamada.ha.dcs.DistributedConfigStore;
import io.tamada.ha.dcs.ReadResult;
import io.tamada.ha.dcs.StoreSetting;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.time.Deadline;
import io.tamada.testkit.internal.InMemoryStore;
import io.tamada.testkit.internal.ManualTime;
import io.tamada.testkit.internal.StoreNetwork;
import io.tamada.testkit.internal.Waiter;
import java.io.IOException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.SQLException;
import java.sql.SQLTransientConnectionException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// How the client and its data source fail. The DCS is empty, or closed to simulate an outage.
class ClusterClientFailuresTest {

    private static final class Memory implements DcsProvider {
        @Override
        public String section() {
            return "memory";
        }

        @Override
        public List<StoreSetting> settings() {
            return List.of(
                    StoreSetting.of(
                            "state", StoreSetting.Kind.TEXT, "up, slow, down, denied or wrong"));
        }

        @Override
        public DistributedConfigStore open(Context context) {
            Object state = context.settings().at("state");
            if ("wrong".equals(state)) {
                throw new IllegalArgumentException("memory.state is wrong");
            }
            DistributedConfigStore store =
                    new InMemoryStore(context.time())
                            .dcs(
                                    MemberName.of("client"),
                                    context.timings().ttl(),
                                    Waiter.sleeping(context.time()),
                                    StoreNetwork.PERFECT);
            if ("denied".equals(state)) {
                store.close();
                AccessDenial denial = new AccessDenial();
                denial.record("wrong password");
                return (DistributedConfigStore)
                        Proxy.newProxyInstance(
                                getClass().getClassLoader(),
                                new Class<?>[] {DistributedConfigStore.class},
                                (_, method, arguments) ->
                                        method.getName().equals("problems")
                                                ? denial.problems()
                                                : method.invoke(store, arguments));
            }
            if ("slow".equals(state) && context.time() instanceof ManualTime time) {
                time.advance(Duration.ofSeconds(5));
                return (DistributedConfigStore)
                        Proxy.newProxyInstance(
                                getClass().getClassLoader(),
                                new Class<?>[] {DistributedConfigStore.class},
                                (_, method, arguments) -> {
                                    time.advance(Duration.ofSeconds(25));
                                    return method.getName().equals("read")
                                                    && ((Deadline) arguments[0]).hasPassed()
                                            ? new ReadResult.Unknown("unreachable")
                                            : method.invoke(store, arguments);
                                });
            }
            if ("down".equals(state)) {
                store.close();
            }
            return store;
        }
    }

    private static ClusterClient open(Map<String, ?> settings) {
        return ClusterClient.fromConfig(settings).providers(DcsProviders.of(new Memory())).open();
    }

    private static ClusterClient open(String state) {
        return open(Map.of("scope", "shop", "memory", Map.of("state", state)));
    }

    @Test
    void the_first_read_gets_a_longer_timeout_if_the_client_loads_slowly() {
        try (ClusterClient client =
                ClusterClient.fromConfig(Map.of("scope", "shop", "memory", Map.of("state", "slow")))
                        .providers(DcsProviders.of(new Memory()))
                        .time(new ManualTime(), (_, _) -> true)
                        .open()) {
            assertThat(client.snapshot().members()).isEmpty();
        }
    }

    @Test
    void a_wrong_configuration_is_not_an_outage() {
        assertThatThrownBy(() -> open(Map.of("scope", "shop")))
                .isInstanceOf(ClientException.InvalidConfiguration.class)
                .hasMessageContaining("add the section of a backend");
        assertThatThrownBy(() ->
                        open(
                                Map.of(
                                        "scope",
                                        "shop",
                                        "memory",
                                        Map.of("state", "up"),
                                        "ctl",
                                        Map.of("certfile", "missing.pem"))))
                .isInstanceOf(ClientException.InvalidConfiguration.class)
                .hasCauseInstanceOf(IOException.class);
        try (ClusterClient client = open("wrong")) {
            assertThatThrownBy(client::state)
                    .isInstanceOf(ClientException.InvalidConfiguration.class)
                    .hasCauseInstanceOf(IllegalArgumentException.class);
        }
    }

    @Test
    void a_rejected_login_is_not_an_outage() {
        try (ClusterClient client = open("denied")) {
            assertThatThrownBy(client::state)
                    .isInstanceOf(ClientException.InvalidConfiguration.class)
                    .hasMessageContaining("wrong password; check the credentials");
        }
    }

    @Test
    void an_outage_error_has_a_cause_and_names_no_command_line_option() {
        try (ClusterClient client = open("down")) {
            assertThatThrownBy(client::state)
                    .isInstanceOf(ClientException.Unavailable.class)
                    .hasCauseInstanceOf(IOException.class)
                    .hasMessageEndingWith("check its address in the configuration");
        }
    }

    @Test
    void a_data_source_distinguishes_a_missing_primary_from_a_wrong_setting() {
        try (ClusterClient client = open("up");
                PrimaryDataSource right = new PrimaryDataSource(client, "shop", Map.of());
                PrimaryDataSource wrong =
                        new PrimaryDataSource(client, "shop", Map.of("sslmode", "nonsense"))) {
            right.setLoginTimeout(1);
            assertThatThrownBy(() -> right.getConnection(null, null))
                    .isInstanceOf(SQLTransientConnectionException.class)
                    .hasMessageContaining("No primary");
            assertThatThrownBy(wrong::getConnection).hasMessageContaining("Invalid sslmode");
        }
    }

    @Test
    void a_closed_data_source_or_client_says_so() {
        ClusterClient client = open("up");
        PrimaryDataSource first = new PrimaryDataSource(client, "shop", Map.of());
        PrimaryDataSource second = new PrimaryDataSource(client, "shop", Map.of());
        first.close();
        assertThatThrownBy(first::getConnection)
                .isInstanceOf(SQLException.class)
                .hasMessageContaining("is closed");
        client.close();
        assertThatThrownBy(second::getConnection)
                .isInstanceOf(SQLException.class)
                .hasMessageContaining("client is closed");
        assertThatThrownBy(client::members).isInstanceOf(IllegalStateException.class);
    }

    @Test
    void a_switchover_to_a_null_member_is_rejected() throws ReflectiveOperationException {
        Method to = SwitchoverRequest.class.getMethod("to", String.class);

        assertThatThrownBy(() -> to.invoke(null, new Object[1]))
                .hasCauseInstanceOf(NullPointerException.class);
    }

    @Test
    void a_backend_that_cannot_list_clusters_is_named() {
        ClientBuilder builder =
                ClusterClient.fromConfig(Map.of("memory", Map.of("state", "up")))
                        .providers(DcsProviders.of(new Memory()));

        assertThatThrownBy(builder::clusterIds)
                .isInstanceOf(ClientException.InvalidConfiguration.class)
                .hasMessageContaining("the DCS backend 'memory' does not support that");
    }
}
