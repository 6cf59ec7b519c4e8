package io.tamada.dcs.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dcs.KeyPaths;
import io.tamada.ha.dcs.DistributedConfigStore;
import io.tamada.ha.dcs.LeaseGrant;
import io.tamada.ha.dcs.LeaseRenewal;
import io.tamada.ha.dcs.LeaseRequest;
import io.tamada.ha.dcs.LeaseResult;
import io.tamada.ha.dcs.WriteResult;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.time.Deadline;
import io.tamada.testkit.internal.Eventually;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// The leader key with the v2 API, on a fake server that loses responses at a chosen moment.
class Etcd2LeaseTest {

    private static final KeyPaths PATHS = KeyPaths.of("/service", "lease", null);
    private static final MemberName SELF = MemberName.of("a");
    private static final Duration TTL = Duration.ofSeconds(20);

    private FakeLeaderKey server;
    private DistributedConfigStore store;
    private LeaseGrant held;

    @BeforeEach
    void lead() throws Exception {
        server = new FakeLeaderKey(PATHS.absolute("leader"));
        store = Stores.version2(PATHS, Stores.section(List.of(server.port())), SELF, TTL);
        held =
                granted(
                        store.acquireLeader(
                                new LeaseRequest(SELF, TTL, LeaseRequest.Mode.IF_FREE), soon()));
    }

    @AfterEach
    void close() {
        store.close();
        server.close();
    }

    private static Deadline soon() {
        return Deadline.after(Stores.TIME, Eventually.scaled(Duration.ofSeconds(10)));
    }

    private static Deadline shortly() {
        return Deadline.after(Stores.TIME, Eventually.scaled(Duration.ofSeconds(1)));
    }

    private static LeaseGrant granted(LeaseResult result) {
        assertThat(result).isInstanceOf(LeaseResult.Granted.class);
        return ((LeaseResult.Granted) result).grant();
    }

    @Test
    void a_renewal_after_a_lost_response_is_refused_only_if_the_key_confirms_it() throws Exception {
        server.canBeRead(false);
        server.losesAnswer();
        assertThat(store.renewLeader(new LeaseRenewal(held, TTL), shortly()))
                .isInstanceOf(LeaseResult.Unknown.class);
        assertThat(store.releaseLeader(held, shortly())).isInstanceOf(WriteResult.Unknown.class);
        server.canBeRead(true);
        granted(store.renewLeader(new LeaseRenewal(held, TTL), soon()));
        assertThat(store.releaseLeader(held, soon())).isInstanceOf(WriteResult.Applied.class);
        assertThat(store.renewLeader(new LeaseRenewal(held, TTL), soon()))
                .isInstanceOf(LeaseResult.Refused.class);
    }

    @Test
    void a_concurrent_ttl_change_does_not_lengthen_the_granted_lease() throws Exception {
        server.beforeAnswer(() -> {
            try {
                store.keepSession(TTL.multipliedBy(3), soon());
            } catch (InterruptedException e) {
                throw new AssertionError(e);
            }
        });
        assertThat(granted(store.renewLeader(new LeaseRenewal(held, TTL), soon())).ttl())
                .isEqualTo(TTL);
    }
}
