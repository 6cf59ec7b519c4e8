package io.tamada.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.dcs.DcsEntry;
import io.tamada.ha.dcs.DistributedConfigStore;
import io.tamada.ha.dcs.Precondition;
import io.tamada.ha.dcs.ReadResult;
import io.tamada.ha.dcs.WriteResult;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.Peer;
import io.tamada.ha.model.internal.MemberExtras;
import io.tamada.ha.port.internal.NoPeers;
import io.tamada.ha.time.Deadline;
import io.tamada.rest.HostPort;
import io.tamada.rest.MemberRelay;
import io.tamada.rest.RestSettings;
import io.tamada.testkit.internal.InMemoryStore;
import io.tamada.testkit.internal.ManualTime;
import io.tamada.testkit.internal.StoreNetwork;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class DuplicateNameGuardTest {

    private static final MemberName NAME = MemberName.of("node1");
    private static final String OWN = "http://10.0.0.1:8008/patroni";
    private static final String OTHER = "http://10.0.0.2:8008/patroni";

    private final ManualTime time = new ManualTime();
    private final InMemoryStore memory = new InMemoryStore(time);
    private final AtomicInteger twins = new AtomicInteger();

    /// The response to `GET /patroni`; at first, that of this agent.
    private MemberRelay.Reply status = statusSeenAt(0);

    private static MemberRelay.Reply statusSeenAt(long second) {
        return new MemberRelay.Reply.Answered(
                200,
                "application/json",
                "{\"state\": \"stopped\", \"dcs_last_seen\": " + second + "}");
    }

    private DistributedConfigStore connect() {
        return memory.dcs(NAME, Duration.ofSeconds(30), time.jumping(), StoreNetwork.PERFECT);
    }

    private DuplicateNameGuard guard(@Nullable String answeringAt) {
        return guard(answeringAt, RestSettings.on(new HostPort("10.0.0.1", 8008)));
    }

    private DuplicateNameGuard guard(@Nullable String answeringAt, RestSettings own) {
        return new DuplicateNameGuard(
                connect(),
                new OneAnswers(answeringAt),
                (_, _, _, _, _) -> status,
                "demo",
                NAME,
                own,
                Set.of("here"),
                twins::incrementAndGet);
    }

    private Deadline soon() {
        return Deadline.after(time, Duration.ofSeconds(5));
    }

    private void registered(String apiUrl) throws InterruptedException {
        write(MemberStatus.builder(NAME).apiUrl(apiUrl).build());
    }

    private void registeredFrom(String location, long position) throws InterruptedException {
        write(
                MemberStatus.builder(NAME)
                        .apiUrl(OWN)
                        .position(Lsn.of(position))
                        .extra(MemberExtras.parse(Map.of("location", location)))
                        .build());
    }

    private void write(MemberStatus key) throws InterruptedException {
        DcsEntry entry = new DcsEntry.Member(key);
        assertThat(connect().write(entry, Precondition.whatever(), soon()))
                .isInstanceOf(WriteResult.Applied.class);
    }

    private static DcsEntry ownEntry() {
        return new DcsEntry.Member(MemberStatus.builder(NAME).apiUrl(OWN).build());
    }

    @Test
    void writes_are_blocked_until_the_check_has_passed() throws InterruptedException {
        DuplicateNameGuard guard = guard(null);

        assertThat(guard.write(ownEntry(), Precondition.whatever(), soon()))
                .isInstanceOf(WriteResult.Unknown.class);
        assertThat(guard.read(soon())).isInstanceOf(ReadResult.Seen.class);
        assertThat(guard.write(ownEntry(), Precondition.whatever(), soon()))
                .isInstanceOf(WriteResult.Applied.class);
        assertThat(twins).hasValue(0);
    }

    @Test
    void a_running_node_with_the_same_name_blocks_dcs_access() throws InterruptedException {
        registered(OTHER);
        DuplicateNameGuard guard = guard(OTHER);

        assertThat(guard.read(soon())).isInstanceOf(ReadResult.Unknown.class);
        assertThat(guard.read(soon())).isInstanceOf(ReadResult.Unknown.class);
        assertThat(guard.write(ownEntry(), Precondition.whatever(), soon()))
                .isInstanceOf(WriteResult.Unknown.class);
        assertThat(twins).hasValue(1);
    }

    @Test
    void a_dead_node_or_this_agent_itself_is_not_a_duplicate() throws InterruptedException {
        registered(OTHER);
        assertThat(guard(null).read(soon())).isInstanceOf(ReadResult.Seen.class);
        registered(OWN);
        assertThat(guard(OWN).read(soon())).isInstanceOf(ReadResult.Seen.class);
        assertThat(twins).hasValue(0);
    }

    @Test
    void a_patroni_at_the_same_address_is_a_duplicate() throws InterruptedException {
        registered(OWN);
        status = statusSeenAt(1);

        assertThat(guard(null).read(soon())).isInstanceOf(ReadResult.Unknown.class);
        assertThat(twins).hasValue(1);
    }

    @Test
    void another_tamada_at_the_same_address_is_a_duplicate() throws InterruptedException {
        registeredFrom("elsewhere", 1);
        status = statusSeenAt(1);

        assertThat(guard(null).read(soon())).isInstanceOf(ReadResult.Unknown.class);
        assertThat(twins).hasValue(1);
    }

    @Test
    void the_key_of_another_agent_shows_a_duplicate_only_when_it_is_rewritten()
            throws InterruptedException {
        registeredFrom("elsewhere", 1);
        DuplicateNameGuard guard = guard(null);
        assertThat(guard.read(soon())).isInstanceOf(ReadResult.Seen.class);
        assertThat(guard.read(soon())).isInstanceOf(ReadResult.Seen.class);

        registeredFrom("elsewhere", 2);
        assertThat(guard.read(soon())).isInstanceOf(ReadResult.Unknown.class);
        assertThat(twins).hasValue(1);
    }

    @Test
    void a_running_member_is_not_stopped_by_a_key_that_a_copy_writes() throws InterruptedException {
        registeredFrom("rebooted", 1);
        DuplicateNameGuard guard = guard(null);
        for (String location : List.of("here", "elsewhere", "third")) {
            assertThat(guard.read(soon())).isInstanceOf(ReadResult.Seen.class);
            registeredFrom(location, 2);
        }
        assertThat(guard.read(soon())).isInstanceOf(ReadResult.Seen.class);
        assertThat(twins).hasValue(0);
    }

    /// Its address was written otherwise before the last start, and the store still has it so.
    @Test
    void this_agent_at_its_former_address_is_not_a_duplicate() throws InterruptedException {
        for (String former : List.of("http://localhost:8008/patroni", "http://0.0.0.0:8008/x")) {
            registered(former);
            for (String host : List.of("127.0.0.1", "")) {
                RestSettings own = RestSettings.on(new HostPort(host, 8008));
                assertThat(guard(former, own).read(soon())).isInstanceOf(ReadResult.Seen.class);
            }
        }
        assertThat(twins).hasValue(0);
        String elsewhere = "http://localhost:8009/patroni";
        registered(elsewhere);
        RestSettings own = RestSettings.on(new HostPort("127.0.0.1", 8008));
        assertThat(guard(elsewhere, own).read(soon())).isInstanceOf(ReadResult.Unknown.class);
        assertThat(twins).hasValue(1);
    }

    /// Peers of which at most one answers.
    private static final class OneAnswers extends NoPeers {
        private final @Nullable String apiUrl;

        OneAnswers(@Nullable String apiUrl) {
            this.apiUrl = apiUrl;
        }

        @Override
        public boolean isAlive(Peer peer, Deadline by) {
            return peer.apiUrl().equals(apiUrl);
        }
    }
}
