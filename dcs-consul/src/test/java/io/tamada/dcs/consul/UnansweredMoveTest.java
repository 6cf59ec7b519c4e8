package io.tamada.dcs.consul;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dcs.KeyPaths;
import io.tamada.dcs.KeyValueDcs;
import io.tamada.dcs.KeyValueStore;
import io.tamada.ha.dcs.LeaseGrant;
import io.tamada.ha.dcs.LeaseRenewal;
import io.tamada.ha.dcs.LeaseRequest;
import io.tamada.ha.dcs.LeaseResult;
import io.tamada.ha.dcs.WriteResult;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.time.Deadline;
import io.tamada.testkit.internal.ConsulServer;
import io.tamada.testkit.internal.Eventually;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A real server moves the leader key to a new session, and the member does not learn of it.
@Tag("integration")
@Tag("full")
class UnansweredMoveTest {

    private static final MemberName A = MemberName.of("a");
    private static final Duration TTL = Duration.ofMinutes(5);

    /// Consul opens no session of this length.
    private static final Duration TOO_LONG = Duration.ofDays(3);

    private ConsulServer server;
    private ConsulStore store;
    private KeyValueDcs dcs;
    private LeaseGrant held;
    private boolean losesAnswers;

    @BeforeEach
    void moveUnnoticed(@TempDir Path folder) throws Exception {
        server = ConsulServer.single(folder).start().serving();
        store = Stores.open(Stores.section(server.port()), KeyPaths.of("/service", "x", null), "a");
        InvocationHandler lossy =
                (_, method, arguments) -> {
                    Object result = method.invoke(store, arguments);
                    return losesAnswers && method.getName().equals("put")
                            ? new WriteResult.Unknown("no response")
                            : result;
                };
        Class<?>[] type = {KeyValueStore.class};
        Object proxy = Proxy.newProxyInstance(getClass().getClassLoader(), type, lossy);
        dcs = new KeyValueDcs((KeyValueStore) proxy, A, TTL);
        LeaseRequest request = new LeaseRequest(A, TTL, LeaseRequest.Mode.IF_FREE);
        held = ((LeaseResult.Granted) dcs.acquireLeader(request, soon())).grant();
        losesAnswers = true;
        assertThat(renew(TTL.multipliedBy(2))).isInstanceOf(LeaseResult.Unknown.class);
        losesAnswers = false;
    }

    @AfterEach
    void close() {
        dcs.close();
        server.close();
    }

    @Test
    void the_next_renewal_is_granted() throws Exception {
        assertThat(renew(TTL)).isInstanceOf(LeaseResult.Granted.class);
    }

    @Test
    void the_refusal_of_another_session_ends_the_lease_only_if_the_key_is_gone() throws Exception {
        assertThat(renew(TOO_LONG)).isInstanceOf(LeaseResult.Unknown.class);

        assertThat(store.removeAll(soon()).isApplied()).isTrue();
        assertThat(renew(TOO_LONG)).isInstanceOf(LeaseResult.Refused.class);
    }

    private LeaseResult renew(Duration ttl) throws InterruptedException {
        return dcs.renewLeader(new LeaseRenewal(held, ttl), soon());
    }

    private static Deadline soon() {
        return Deadline.after(Stores.TIME, Eventually.scaled(Duration.ofSeconds(20)));
    }
}
