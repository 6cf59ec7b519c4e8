package io.tamada.citus;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.model.ConfigDocument;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class CitusSettingsTest {

    private static ConfigDocument parameters(Map<String, Object> given) {
        return CitusSettings.withParameters(
                        ConfigDocument.of(Map.of("parameters", given, "listen", "*")), "10.0.0.1")
                .section("parameters");
    }

    @Test
    void citus_is_the_first_library_whatever_else_is_loaded() {
        assertThat(parameters(Map.of()).root())
                .isEqualTo(
                        Map.of(
                                "shared_preload_libraries",
                                "citus",
                                "wal_level",
                                "logical",
                                "max_prepared_transactions",
                                200L,
                                "citus.local_hostname",
                                "10.0.0.1",
                                "citus.node_conninfo",
                                "tcp_user_timeout=10000 keepalives_idle=5 keepalives_interval=2"
                                        + " keepalives_count=3 sslmode=require"));
        assertThat(
                        parameters(Map.of("shared_preload_libraries", "auto_explain, citus"))
                                .at("shared_preload_libraries"))
                .isEqualTo("citus,auto_explain");
    }

    @Test
    void the_users_connection_options_are_kept() {
        String own = "sslmode=verify-full keepalives_idle = 60 sslrootcert='/a b/ca.pem'";
        assertThat(parameters(Map.of("citus.node_conninfo", own)).at("citus.node_conninfo"))
                .isEqualTo(
                        "tcp_user_timeout=10000 keepalives_interval=2 keepalives_count=3 " + own);
    }

    @Test
    void a_configured_max_prepared_transactions_is_kept() {
        assertThat(
                        parameters(Map.of("max_connections", 50, "max_prepared_transactions", 0))
                                .at("max_prepared_transactions"))
                .isEqualTo(100L);
        assertThat(
                        parameters(Map.of("max_prepared_transactions", "7"))
                                .at("max_prepared_transactions"))
                .isEqualTo("7");
    }

    @Test
    void events_have_patronis_format() {
        Map<String, @Nullable Object> sent =
                Map.of(
                        "type",
                        "before_demote",
                        "group",
                        2L,
                        "leader",
                        "w1",
                        "timeout",
                        30L,
                        "cooldown",
                        10L);
        GroupEvent event = Objects.requireNonNull(GroupEvent.of(sent));
        assertThat(event.document()).isEqualTo(sent);
        assertThat(event.cooldown()).isEqualTo(Duration.ofSeconds(10));
        assertThat(GroupEvent.of(Map.of("type", "before_demote", "group", "x", "leader", "w1")))
                .isNull();
        assertThat(GroupEvent.of(Map.of())).isNull();
    }

    @Test
    void addresses_are_read_from_what_members_publish() {
        assertThat(NodeAddress.of("postgres://[::1]:5433/postgres"))
                .isEqualTo(new NodeAddress("::1", 5433));
        assertThat(NodeAddress.of("postgres://db1/postgres"))
                .isEqualTo(new NodeAddress("db1", 5432));
        assertThat(NodeAddress.of("postgres://demo_work1_1:5433/postgres"))
                .isEqualTo(new NodeAddress("demo_work1_1", 5433));
        assertThat(NodeAddress.of("nonsense")).isNull();
        assertThat(NodeAddress.of(null)).isNull();
    }
}
