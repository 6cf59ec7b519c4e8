package io.tamada.pg.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.model.Problem;
import io.tamada.pg.ServerFixture;
import io.tamada.pg.TestServer;
import java.time.Duration;
import java.util.List;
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
        return slots.problems().stream().map(Problem::message).toList();
    }

    @Test
    void aSlotWithoutAConsumerIsNamedIfItIsUnknownOrFillsTheDisk() {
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
}
