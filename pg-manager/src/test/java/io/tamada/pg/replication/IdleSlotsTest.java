package io.tamada.pg.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.model.ClusterSettings;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.Finding;
import io.tamada.ha.port.SlotRecord;
import io.tamada.pg.ServerFixture;
import io.tamada.pg.TestServer;
import io.tamada.pg.internal.Credentials;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("integration")
class IdleSlotsTest extends ServerFixture {
    private final IdleSlots slots = new IdleSlots();

    private List<String> messages(TestServer server, int seconds, long free) {
        slots.update(
                server.primary(),
                (name, _) ->
                        switch (name) {
                            case "declared" -> IdleSlots.Owner.USER;
                            case "member" -> IdleSlots.Owner.AGENT;
                            default -> IdleSlots.Owner.UNKNOWN;
                        },
                () -> free,
                Duration.ofSeconds(seconds).toNanos());
        return slots.problems().stream().map(Finding::message).toList();
    }

    @Test
    void a_slot_without_a_consumer_is_reported_if_it_is_unknown_or_fills_the_disk() {
        TestServer server = server("one");
        server.bootstrap();
        server.sql(
                "SELECT pg_create_physical_replication_slot(name, true) FROM unnest(ARRAY['declared', 'abandoned', 'member']) name");
        assertThat(messages(server, 0, Long.MAX_VALUE)).isEmpty();
        for (int i = 0; i < 10; i++) {
            server.sql("SELECT txid_current(), pg_switch_wal()");
        }

        assertThat(messages(server, 5, Long.MAX_VALUE)).isEmpty();
        assertThat(messages(server, 20, Long.MAX_VALUE))
                .singleElement()
                .asString()
                .contains("abandoned");
        assertThat(messages(server, 20, 1L << 30))
                .anyMatch(text -> text.contains("declared") && text.contains("fill the disk"))
                .noneMatch(text -> text.contains("member"));
    }

    @Test
    void the_slot_of_a_table_copy_is_reported_once_its_subscriber_has_gone() throws SQLException {
        String slot = "pg_16400_sync_16390_7301234567890123456";
        TestServer server = server("one");
        server.bootstrap();
        server.sql("SELECT pg_create_physical_replication_slot('%s', true)".formatted(slot));
        ClusterSettings cluster =
                ClusterSettings.of(
                        ConfigDocument.of(Map.of("postgresql", Map.of("use_slots", true))));
        IntFunction<List<Finding>> problemsAt =
                seconds -> {
                    slots.update(
                            server.primary(),
                            (name, facts) ->
                                    IdleSlots.owner(name, facts, cluster, SlotRecord.EMPTY),
                            () -> Long.MAX_VALUE,
                            Duration.ofSeconds(seconds).toNanos());
                    return slots.problems();
                };
        assertThat(problemsAt.apply(0)).isEmpty();
        for (int i = 0; i < 10; i++) {
            server.sql("SELECT txid_current(), pg_switch_wal()");
        }

        try (Connection _ = connectAsSubscriber(server)) {
            assertThat(problemsAt.apply(20)).isEmpty();
        }
        server.await("the end of the copy", _ -> server.primary().server().senders().isEmpty());

        assertThat(problemsAt.apply(21)).singleElement().asString().contains(slot);
    }

    private static Connection connectAsSubscriber(TestServer server) throws SQLException {
        Credentials user = server.serverSettings().superuser;
        return DriverManager.getConnection(
                "jdbc:postgresql://127.0.0.1:%d/postgres?replication=database&preferQueryMode=simple&assumeMinServerVersion=10"
                        .formatted(server.port),
                user.username(),
                Objects.requireNonNull(user.password()).reveal());
    }
}
