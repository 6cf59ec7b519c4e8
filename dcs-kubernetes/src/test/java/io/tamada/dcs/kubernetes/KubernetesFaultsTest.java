package io.tamada.dcs.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dcs.kubernetes.ApiDouble.Reply;
import io.tamada.ha.dcs.DcsEntry;
import io.tamada.ha.dcs.DistributedConfigStore;
import io.tamada.ha.dcs.LeaseGrant;
import io.tamada.ha.dcs.LeaseRenewal;
import io.tamada.ha.dcs.LeaseRequest;
import io.tamada.ha.dcs.LeaseResult;
import io.tamada.ha.dcs.Precondition;
import io.tamada.ha.dcs.ReadResult;
import io.tamada.ha.dcs.WakeUps.Hint;
import io.tamada.ha.dcs.WriteResult;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.time.Deadline;
import io.tamada.testkit.internal.Eventually;
import io.tamada.testkit.internal.KubernetesServer;
import io.tamada.testkit.internal.ManualTime;
import io.tamada.testkit.internal.Waiter;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A real API server that sometimes responds that it is busy, or that a watch's resource version is
/// too old.
class KubernetesFaultsTest extends OnApiServer {

    private ApiDouble api(String host) throws Exception {
        return closing(new ApiDouble(server(), host));
    }

    private DistributedConfigStore open(TestNamespace namespace, ApiDouble api, boolean bypasses) {
        return closing(
                namespace.open(
                        "a", TTL, Map.of("bypass_api_service", bypasses), api.environment()));
    }

    private static Deadline within(Duration duration) {
        return Deadline.after(TestNamespace.TIME, duration);
    }

    private static WriteResult configure(
            DistributedConfigStore store, long value, Precondition when)
            throws InterruptedException {
        DcsEntry.Config entry = new DcsEntry.Config(ConfigDocument.of(Map.of("loop_wait", value)));
        return store.write(entry, when, soon());
    }

    /// The first requests of this kind are answered so; the rest reaches the server.
    private static void first(
            ApiDouble api, int times, Predicate<ApiDouble.Request> kind, Reply reply) {
        AtomicInteger left = new AtomicInteger(times);
        api.answers(request ->
                kind.test(request) && left.getAndUpdate(n -> Math.max(0, n - 1)) > 0
                        ? reply
                        : null);
    }

    @ParameterizedTest
    @ValueSource(ints = {429, 500, 503})
    void a_busy_server_is_retried_with_backoff(int status) throws Exception {
        ApiDouble api = api("127.0.0.1");
        DistributedConfigStore store = open(namespace("a"), api, false);
        first(api, 2, _ -> true, Reply.busy(status));
        assertThat(store.read(soon())).isInstanceOf(ReadResult.Seen.class);
        api.answers(_ -> Reply.busy(status));
        assertThat(((ReadResult.Unknown) store.read(within(Duration.ofSeconds(3)))).problem())
                .contains(Integer.toString(status));
        assertThat(api.seen()).hasSizeBetween(1, 6);
    }

    /// An operator may have created the Service, and a Role for Patroni does not allow reading it.
    @Test
    void a_service_that_a_quota_forbids_is_no_alarm() throws Exception {
        TestNamespace namespace = namespace("a");
        String quotas = KubernetesServer.in(namespace.name(), "resourcequotas");
        server().ask("POST", quotas, "{metadata: {name: none}, spec: {hard: {services: '0'}}}");
        // No controller runs that would fill in the status.
        server().ask(
                        "PATCH",
                        quotas + "/none/status",
                        "{\"status\": {\"hard\": {\"services\": \"0\"}, \"used\": {\"services\": \"0\"}}}");
        ManualTime time = new ManualTime();
        DistributedConfigStore store = closing(namespace.open("a", TTL, time));
        assertThat(configure(store, 1, Precondition.absent()).isApplied()).isTrue();

        time.advance(Duration.ofSeconds(15));
        store.readRecent(soon());

        assertThat(store.problems()).isEmpty();
    }

    @Test
    void retry_after_is_honored() throws Exception {
        ApiDouble api = api("127.0.0.1");
        DistributedConfigStore store = open(namespace("a"), api, false);
        api.answers(_ -> Reply.busy(429).pausing(1));
        assertThat(store.read(within(Duration.ofMillis(2500))))
                .isInstanceOf(ReadResult.Unknown.class);
        assertThat(api.seen()).hasSizeBetween(1, 3);
    }

    @Test
    void a_write_rejected_by_a_busy_server_is_retried() throws Exception {
        ApiDouble api = api("127.0.0.1");
        DistributedConfigStore store = open(namespace("a"), api, false);
        first(api, 2, request -> request.method().equals("POST"), Reply.busy(429));
        assertThat(configure(store, 5, Precondition.absent()).isApplied()).isTrue();
    }

    @Test
    void a_write_applied_despite_a_busy_response_is_not_applied_twice() throws Exception {
        ApiDouble api = api("127.0.0.1");
        DistributedConfigStore store = open(namespace("a"), api, false);
        LeaseGrant held = granted(acquire(store));
        WriteResult first = configure(store, 5, Precondition.absent());
        Predicate<ApiDouble.Request> changes = request -> request.method().equals("PATCH");

        first(api, 1, changes, Reply.busy(503).afterAll());
        assertThat(store.renewLeader(new LeaseRenewal(held, TTL), soon()))
                .isInstanceOf(LeaseResult.Granted.class);
        first(api, 1, changes, Reply.busy(500).afterAll());
        Precondition asItWas = Precondition.at(((WriteResult.Applied) first).revision());
        assertThat(configure(store, 6, asItWas)).isInstanceOf(WriteResult.Unknown.class);
    }

    /// OkHttp takes this response as a request to send the same again.
    @Test
    void a_write_is_not_reported_as_refused_after_retry_after_zero() throws Exception {
        ApiDouble api = api("127.0.0.1");
        DistributedConfigStore store = open(namespace("a"), api, false);
        Reply atOnce = Reply.busy(503).afterAll().pausing(0);

        first(api, 1, request -> request.method().equals("POST"), atOnce);

        assertThat(configure(store, 5, Precondition.absent()))
                .isInstanceOf(WriteResult.Unknown.class);
    }

    /// A proxy has codes of its own for an API server that it has lost.
    @Test
    void a_write_with_any_server_error_may_have_been_applied() throws Exception {
        ApiDouble api = api("127.0.0.1");
        DistributedConfigStore store = open(namespace("a"), api, false);
        Reply lost = Reply.busy(524).afterAll();

        first(api, 1, request -> request.method().equals("POST"), lost);
        WriteResult created = configure(store, 5, Precondition.absent());
        assertThat(configure(store, 6, Precondition.absent()))
                .isInstanceOf(WriteResult.Refused.class);
        assertThat(created).isInstanceOf(WriteResult.Unknown.class);

        first(api, 1, request -> request.method().equals("DELETE"), lost);
        assertThat(store.deleteCluster(soon())).isInstanceOf(WriteResult.Unknown.class);
    }

    /// The server says so with its status, or in the first line of what it tells.
    @ParameterizedTest
    @ValueSource(ints = {410, 200})
    void a_watch_whose_version_has_expired_starts_with_a_new_list(int status) throws Exception {
        ApiDouble api = api("127.0.0.1");
        TestNamespace namespace = namespace("a");
        DistributedConfigStore store = open(namespace, api, false);
        DistributedConfigStore other = closing(namespace.open(null));
        Set<Hint> heard = ConcurrentHashMap.newKeySet();
        store.watch(heard::add);
        assertThat(configure(other, 5, Precondition.absent()).isApplied()).isTrue();
        Eventually.await("a change is heard", () -> heard.contains(Hint.CONFIG));
        Eventually.await("pods and endpoints are watched", () -> api.watches() == 2);

        String gone = "{\"type\":\"ERROR\",\"object\":{\"kind\":\"Status\",\"code\":410}}\n";
        Set<String> told = ConcurrentHashMap.newKeySet();
        api.answers(request ->
                request.isWatch() && told.add(request.path()) ? Reply.of(status, gone) : null);
        api.cut();
        Eventually.await(
                "all is listed anew, and then watched",
                () ->
                        List.of("pods", "endpoints").stream()
                                .allMatch(kind ->
                                        api.seen().stream().anyMatch(asked -> asked.isList(kind))));
        heard.clear();
        assertThat(configure(other, 6, Precondition.whatever()).isApplied()).isTrue();
        Eventually.await("changes are heard again", () -> heard.contains(Hint.CONFIG));
    }

    @Test
    void a_failing_watch_is_retried_with_backoff() throws Exception {
        ApiDouble api = api("127.0.0.1");
        DistributedConfigStore store = open(namespace("a"), api, false);
        api.answers(request -> request.isWatch() ? Reply.busy(500) : null);
        store.watch(_ -> {});
        Eventually.await("it watches", () -> watches(api) > 0);
        long now = TestNamespace.TIME.nanos();
        Waiter.sleeping(TestNamespace.TIME).pause(now + Duration.ofSeconds(3).toNanos());
        assertThat(watches(api)).isLessThanOrEqualTo(12);
        Eventually.await("it is tried again", () -> watches(api) > 1);
    }

    /// The holder goes on, and who counted its time by the versions of before has to begin anew.
    @Test
    void a_restored_backup_does_not_end_the_lease() throws Exception {
        TestNamespace namespace = namespace("a", "b");
        Duration ttl = Duration.ofMinutes(10);
        ManualTime time = new ManualTime();
        DistributedConfigStore holder = closing(namespace.open("a", ttl, Map.of()));
        DistributedConfigStore other = closing(namespace.open("b", ttl, time));
        LeaseRequest wish = new LeaseRequest(A, ttl, LeaseRequest.Mode.IF_FREE);
        LeaseGrant held = granted(holder.acquireLeader(wish, soon()));
        String leader = KubernetesServer.in(namespace.name(), "endpoints/demo");
        server().forget(() -> {
            // More than the server writes by itself when it starts.
            for (int i = 0; i < 300; i++) {
                String change = "{\"metadata\": {\"annotations\": {\"count\": \"" + i + "\"}}}";
                server().ask("PATCH", leader, change);
            }
            assertThat(reads(other)).isTrue();
        });
        Eventually.await("the server answers both", () -> reads(other) && reads(holder));
        for (int half = 0; half < 4; half++) {
            held = granted(holder.renewLeader(new LeaseRenewal(held, ttl), soon()));
            assertThat(reads(other)).isTrue();
            LeaseRequest theirs =
                    new LeaseRequest(MemberName.of("b"), ttl, LeaseRequest.Mode.IF_FREE);
            assertThat(other.acquireLeader(theirs, soon())).isInstanceOf(LeaseResult.Refused.class);
            time.advance(ttl.dividedBy(2));
        }
    }

    private static boolean reads(DistributedConfigStore store) {
        try {
            return store.read(soon()) instanceof ReadResult.Seen;
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    private static long watches(ApiDouble api) {
        return api.seen().stream().filter(ApiDouble.Request::isWatch).count();
    }

    /// The certificate of the servers behind it names the service alone.
    @Test
    void the_servers_are_reached_without_the_service_in_front_of_them() throws Exception {
        ApiDouble service = api("127.0.0.1");
        ApiDouble behind = api("127.0.0.2");
        String servers =
                """
                {"kind": "Endpoints", "metadata": {"name": "kubernetes", "resourceVersion": "1"}, "subsets":
                 [{"addresses": [{"ip": "127.0.0.2"}], "ports": [{"name": "https", "port": %d}]}]}
                """
                        .formatted(behind.port());
        service.answers(request ->
                request.path().equals("/api/v1/namespaces/default/endpoints/kubernetes")
                        ? Reply.of(200, servers)
                        : null);
        DistributedConfigStore store = open(namespace("a"), service, true);
        LeaseGrant held = granted(acquire(store));
        assertThat(store.read(soon())).isInstanceOf(ReadResult.Seen.class);
        behind.answers(_ -> null);
        service.answers(_ -> Reply.busy(500));
        assertThat(store.renewLeader(new LeaseRenewal(held, TTL), soon()))
                .isInstanceOf(LeaseResult.Granted.class);
        assertThat(store.read(soon())).isInstanceOf(ReadResult.Seen.class);
        assertThat(service.seen()).isEmpty();
        assertThat(behind.seen()).isNotEmpty();
    }
}
