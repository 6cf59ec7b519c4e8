package io.tamada.dcs.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dcs.Json;
import io.tamada.ha.dcs.DcsEntry;
import io.tamada.ha.dcs.DcsKey;
import io.tamada.ha.dcs.DistributedConfigStore;
import io.tamada.ha.dcs.LeaseGrant;
import io.tamada.ha.dcs.LeaseRenewal;
import io.tamada.ha.dcs.Precondition;
import io.tamada.ha.dcs.WriteResult;
import io.tamada.ha.model.MemberRole;
import io.tamada.ha.model.MemberStatus;
import io.tamada.testkit.internal.Eventually;
import io.tamada.testkit.internal.KubernetesServer;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// The smallest Role with which Patroni works suffices, and nothing is left that Patroni would not
/// leave. The Roles of Crunchy's and Percona's operators add only `get`.
class PatroniRoleTest extends OnApiServer {

    private static final String ROLE =
            """
            metadata: {name: tamada}
            rules:
              - {apiGroups: [''], resources: [%s], verbs: [create, deletecollection, list, patch, watch]}
              - {apiGroups: [''], resources: [pods], verbs: [list, patch, watch]}
              - {apiGroups: [''], resources: [services], verbs: [create]}
            """;

    private static String resource(TestNamespace.Mode mode) {
        return mode.name().toLowerCase(Locale.ROOT);
    }

    private static TestNamespace restricted(TestNamespace.Mode mode) throws IOException {
        return TestNamespace.withRole(server(), mode, ROLE.formatted(resource(mode)), "a");
    }

    private static List<KubeObject> all(TestNamespace namespace, String resource) {
        String list = server().ask("GET", KubernetesServer.in(namespace.name(), resource), "");
        return ((List<?>) Objects.requireNonNull(Json.parseObject(list).get("items")))
                .stream().map(item -> KubeObject.of((Map<?, ?>) item)).toList();
    }

    private static void applied(WriteResult result) {
        assertThat(result).isInstanceOf(WriteResult.Applied.class);
    }

    private static WriteResult publish(DistributedConfigStore store) throws InterruptedException {
        MemberStatus status = MemberStatus.builder(A).role(MemberRole.PRIMARY).build();
        return store.write(new DcsEntry.Member(status), Precondition.whatever(), soon());
    }

    /// Creates all four objects of a cluster. An empty key has an object too.
    private static LeaseGrant populate(DistributedConfigStore store) throws InterruptedException {
        applied(store.write(new DcsEntry.Initialize(null), Precondition.absent(), soon()));
        applied(store.delete(DcsKey.Single.SYNC, Precondition.whatever(), soon()));
        applied(store.delete(DcsKey.Single.FAILOVER, Precondition.whatever(), soon()));
        return granted(acquire(store));
    }

    private DistributedConfigStore group(TestNamespace namespace, int number) {
        KubernetesSettings settings = KubernetesSettings.of(namespace.section(Map.of()));
        return closing(
                KubernetesProvider.store(
                        settings,
                        Credentials.of(settings, namespace.environment(), namespace.account()),
                        new KubernetesProvider.Cluster(TestNamespace.SCOPE, number),
                        A,
                        TTL,
                        TestNamespace.TIME));
    }

    @ParameterizedTest
    @EnumSource
    void a_cluster_runs_and_is_removed(TestNamespace.Mode mode) throws Exception {
        TestNamespace namespace = restricted(mode);
        DistributedConfigStore store = closing(namespace.open("a"));
        applied(store.keepSession(TTL, soon()));
        LeaseGrant held = populate(store);
        applied(publish(store));
        // The next renewal conflicts with this change, and has to read the object again.
        server().kubectl(
                        "",
                        "annotate",
                        resource(mode),
                        "--all",
                        "by=operator",
                        "-n",
                        namespace.name());
        granted(store.renewLeader(new LeaseRenewal(held, TTL), soon()));
        applied(store.releaseLeader(held, soon()));
        assertThat(store.problems()).isEmpty();
        assertThat(all(namespace, resource(mode))).hasSize(4);

        applied(closing(namespace.open(null)).deleteCluster(soon()));

        assertThat(all(namespace, resource(mode))).isEmpty();
        assertThat(all(namespace, "services").stream().map(KubeObject::name).toList())
                .isEqualTo(
                        mode == TestNamespace.Mode.ENDPOINTS ? List.of("demo-config") : List.of());
    }

    @ParameterizedTest
    @EnumSource
    void a_removal_leaves_other_groups_and_other_objects_with_the_labels(TestNamespace.Mode mode)
            throws Exception {
        TestNamespace namespace = restricted(mode);
        populate(group(namespace, 10));
        String objects = KubernetesServer.in(namespace.name(), resource(mode));
        String object =
                "metadata: {name: %s, labels: {application: tamada, cluster-name: %s, citus-group: '1'}}";
        server().ask("POST", objects, object.formatted("demo-1-settings", "demo"));
        server().ask("POST", objects, object.formatted("demo-1-sync", "demo-1-sync"));
        List<KubeObject> others = all(namespace, resource(mode));
        DistributedConfigStore first = group(namespace, 1);
        applied(first.write(new DcsEntry.Initialize(null), Precondition.absent(), soon()));
        granted(acquire(first));

        applied(first.deleteCluster(soon()));
        // The labels of a cluster without Citus are a part of those of each group.
        applied(closing(namespace.open(null)).deleteCluster(soon()));

        assertThat(all(namespace, resource(mode))).isEqualTo(others);
    }

    @Test
    void a_removal_needs_no_permission_to_change_pods() throws Exception {
        TestNamespace namespace = restricted(TestNamespace.Mode.ENDPOINTS);
        DistributedConfigStore store = closing(namespace.open("a"));
        populate(store);
        applied(publish(store));
        server().ask(
                        "PUT",
                        "/apis/rbac.authorization.k8s.io/v1/namespaces/"
                                + namespace.name()
                                + "/roles/tamada",
                        ROLE.formatted("endpoints")
                                .replace("[list, patch, watch]", "[list, watch]"));
        Eventually.await("pods cannot be changed", () -> !publish(store).isApplied());

        applied(closing(namespace.open(null)).deleteCluster(soon()));

        assertThat(all(namespace, "endpoints")).isEmpty();
    }

    /// The annotation would keep the leader's address from the EndpointSlices.
    @Test
    void all_endpoints_but_the_leaders_are_protected_from_the_endpoints_controller()
            throws Exception {
        TestNamespace namespace = restricted(TestNamespace.Mode.ENDPOINTS);

        populate(closing(namespace.open("a")));

        assertThat(all(namespace, "endpoints"))
                .filteredOn(found ->
                        found.annotations().containsKey("control-plane.alpha.kubernetes.io/leader"))
                .extracting(KubeObject::name)
                .containsExactlyInAnyOrder("demo-config", "demo-sync", "demo-failover");
    }
}
