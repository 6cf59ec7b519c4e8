package io.tamada.dcs.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dcs.internal.AccessDenial;
import io.tamada.ha.dcs.DcsEntry;
import io.tamada.ha.dcs.DistributedConfigStore;
import io.tamada.ha.dcs.LeaseGrant;
import io.tamada.ha.dcs.LeaseRenewal;
import io.tamada.ha.dcs.LeaseRequest;
import io.tamada.ha.dcs.LeaseResult;
import io.tamada.ha.dcs.Precondition;
import io.tamada.ha.dcs.ReadResult;
import io.tamada.ha.dcs.WriteResult;
import io.tamada.ha.model.Finding;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberRole;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.PostgresState;
import io.tamada.testkit.internal.Eventually;
import io.tamada.testkit.internal.KubernetesServer;
import io.tamada.testkit.internal.ManualTime;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Wrong permissions, tokens, objects and pods, on a real API server. Each is reported, nothing is
/// overwritten, and no lease ends early.
class KubernetesAccessTest extends OnApiServer {

    private DistributedConfigStore open(TestNamespace namespace, @Nullable String member) {
        return closing(namespace.open(member));
    }

    private static String problem(DistributedConfigStore store) throws InterruptedException {
        return store.read(soon()) instanceof ReadResult.Unknown(String problem) ? problem : "none";
    }

    private static WriteResult publish(DistributedConfigStore store, String name, MemberRole role)
            throws InterruptedException {
        return store.write(
                new DcsEntry.Member(MemberStatus.builder(MemberName.of(name)).role(role).build()),
                Precondition.whatever(),
                soon());
    }

    private static String reason(WriteResult result) {
        return result instanceof WriteResult.Refused(String reason) ? reason : result.toString();
    }

    @Test
    void a_missing_permission_is_reported_with_its_rule_and_does_not_end_the_lease()
            throws Exception {
        TestNamespace namespace = namespace("a");
        DistributedConfigStore store = open(namespace, "a");
        LeaseGrant held = granted(acquire(store));
        server().forbid(namespace.name());
        assertThat(problem(store))
                .endsWith("- {apiGroups: [''], resources: [pods], verbs: [list]}");
        assertThat(store.renewLeader(new LeaseRenewal(held, TTL), soon()))
                .isInstanceOf(LeaseResult.Unknown.class);
        server().allow(namespace.name(), namespace.mode().role());
        granted(store.renewLeader(new LeaseRenewal(held, TTL), soon()));
    }

    @Test
    void an_object_of_another_owner_is_not_changed() throws Exception {
        TestNamespace namespace = namespace("a");
        String endpoints = KubernetesServer.in(namespace.name(), "endpoints");
        server().ask("POST", endpoints, "metadata: {name: demo, annotations: {own: thing}}");
        String before = namespace.object("endpoints", "demo");
        assertThat(acquire(open(namespace, "a")).toString())
                .contains("the Endpoints object demo")
                .contains("lacks the labels of this cluster");
        assertThat(namespace.object("endpoints", "demo")).isEqualTo(before);
    }

    @Test
    void a_missing_pod_or_missing_pod_labels_are_reported() throws Exception {
        TestNamespace namespace = namespace();
        assertThat(reason(publish(open(namespace, "a"), "a", MemberRole.REPLICA)))
                .contains("pod a not found in the namespace " + namespace.name());
        server().pod(namespace.name(), "b", "{application: tamada}", "10.1.0.9");
        String before = namespace.object("pods", "b");
        assertThat(reason(publish(open(namespace, "b"), "b", MemberRole.REPLICA)))
                .contains("the pod b")
                .contains("cluster-name=demo");
        assertThat(namespace.object("pods", "b")).isEqualTo(before);
    }

    /// Who may read everywhere is shown no objects there, as in one that is merely empty.
    @Test
    void a_missing_namespace_is_reported_when_the_first_object_is_created() throws Exception {
        TestNamespace namespace = namespace("a");
        String everything =
                """
                metadata: {name: %1$s}
                roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: cluster-admin}
                subjects: [{kind: ServiceAccount, name: tamada, namespace: %1$s}]
                """
                        .formatted(namespace.name());
        DistributedConfigStore store =
                closing(namespace.open("a", TTL, Map.of("namespace", "nowhere")));
        assertThat(problem(store))
                .contains("permission denied to list pods in the namespace nowhere");
        server().ask("POST", "/apis/rbac.authorization.k8s.io/v1/clusterrolebindings", everything);
        Eventually.await("the right counts", () -> problem(store).equals("none"));
        WriteResult claim =
                store.write(new DcsEntry.Initialize(null), Precondition.absent(), soon());
        assertThat(reason(claim)).isEqualTo("namespace not found: nowhere");
        assertThat(acquire(store).toString()).contains("namespace not found: nowhere");
    }

    @Test
    void the_token_is_reloaded_when_the_old_one_is_refused() throws Exception {
        TestNamespace namespace = namespace("a");
        DistributedConfigStore store = open(namespace, "a");
        assertThat(problem(store)).isEqualTo("none");
        Files.writeString(namespace.account().resolve("token"), "expired");
        DistributedConfigStore other = open(namespace, null);
        assertThat(problem(other)).contains("rejected the service account's token");
        assertThat(other.problems()).extracting(Finding::code).containsExactly(AccessDenial.CODE);
        server().renewToken(namespace.name(), namespace.account(), Duration.ofHours(1));
        assertThat(problem(other)).isEqualTo("none");
    }

    @Test
    void clients_are_sent_to_the_leader_when_it_accepts_writes() throws Exception {
        TestNamespace namespace = namespace("a");
        DistributedConfigStore store = open(namespace, "a");
        publish(store, "a", MemberRole.REPLICA);
        LeaseGrant held = granted(acquire(store));
        assertThat(namespace.object("endpoints", "demo")).doesNotContain("10.1.0.1");
        publish(store, "a", MemberRole.PRIMARY);
        assertThat(namespace.object("endpoints", "demo")).contains("\"ip\":\"10.1.0.1\"");
        assertThat(namespace.object("pods", "a")).contains("\"role\":\"primary\"");
        assertThat(store.releaseLeader(held, soon()).isApplied()).isTrue();
        assertThat(namespace.object("endpoints", "demo")).doesNotContain("10.1.0.1");
    }

    /// One that went on by the others' consent while no API server answered.
    @Test
    void a_primary_whose_lease_ran_out_keeps_its_clients_when_it_leads_again() throws Exception {
        TestNamespace namespace = namespace("a");
        ManualTime time = new ManualTime();
        DistributedConfigStore store = closing(namespace.open("a", TTL, time));
        granted(acquire(store));
        publish(store, "a", MemberRole.PRIMARY);
        time.advance(TTL.multipliedBy(2));
        granted(acquire(store));
        assertThat(namespace.object("endpoints", "demo")).contains("\"ip\":\"10.1.0.1\"");
    }

    /// After a bootstrap, or a restart of the agent, the primary runs before the lease is granted.
    @Test
    void a_running_primary_gets_its_clients_when_it_acquires_the_lease() throws Exception {
        TestNamespace namespace = namespace("a");
        DistributedConfigStore store = open(namespace, "a");
        publish(store, "a", MemberRole.PRIMARY);
        assertThat(namespace.object("pods", "a")).doesNotContain("\"role\":\"primary\"");
        LeaseGrant held = granted(acquire(store));
        assertThat(namespace.object("pods", "a")).contains("\"role\":\"primary\"");
        assertThat(namespace.object("endpoints", "demo")).contains("\"ip\":\"10.1.0.1\"");
        publish(store, "a", MemberRole.DEMOTED);
        granted(store.renewLeader(new LeaseRenewal(held, TTL), soon()));
        assertThat(namespace.object("pods", "a")).doesNotContain("\"role\":\"primary\"");
    }

    /// The API server refuses a loopback address in an Endpoints object.
    @Test
    void an_address_that_the_endpoints_refuse_is_reported_and_costs_no_lease() throws Exception {
        TestNamespace namespace = namespace("a");
        ManualTime time = new ManualTime();
        DistributedConfigStore store =
                closing(namespace.open("a", TTL, Map.of("pod_ip", "127.0.0.1"), time));
        LeaseGrant held = granted(acquire(store));
        publish(store, "a", MemberRole.PRIMARY);
        assertThat(store.problems()).isEmpty();

        time.advance(Duration.ofSeconds(15));
        granted(store.renewLeader(new LeaseRenewal(held, TTL), soon()));

        assertThat(store.problems())
                .singleElement()
                .asString()
                .contains(
                        "kubernetes_routing_differs",
                        "does not have the address of this leader",
                        "loopback");
        assertThat(store.releaseLeader(held, soon()).isApplied()).isTrue();
        assertThat(store.problems()).isEmpty();
    }

    @Test
    void a_role_label_that_is_removed_comes_back_or_is_reported() throws Exception {
        TestNamespace namespace = namespace("a", "b");
        ManualTime time = new ManualTime();
        DistributedConfigStore leader = closing(namespace.open("a", TTL, time));
        DistributedConfigStore standby = closing(namespace.open("b", TTL, time));
        LeaseGrant held = granted(acquire(leader));
        publish(leader, "a", MemberRole.PRIMARY);
        MemberStatus running =
                MemberStatus.builder(MemberName.of("b"))
                        .role(MemberRole.REPLICA)
                        .state(PostgresState.RUNNING)
                        .build();
        standby.write(new DcsEntry.Member(running), Precondition.whatever(), soon());
        server().kubectl("", "label", "pods", "a", "b", "role-", "-n", namespace.name());

        standby.readRecent(soon());
        assertThat(namespace.object("pods", "b")).contains("\"role\":\"replica\"");

        String role =
                "/apis/rbac.authorization.k8s.io/v1/namespaces/"
                        + namespace.name()
                        + "/roles/tamada";
        server().ask(
                        "PUT",
                        role,
"""
metadata: {name: tamada}
rules:
  - {apiGroups: [''], resources: [pods], verbs: [get, list]}
  - {apiGroups: [''], resources: [endpoints], verbs: [get, list, patch]}
""");
        Eventually.await(
                "pods cannot be changed",
                () ->
                        !standby.write(
                                        new DcsEntry.Member(running),
                                        Precondition.whatever(),
                                        soon())
                                .isApplied());
        leader.read(soon());
        granted(leader.renewLeader(new LeaseRenewal(held, TTL), soon()));
        time.advance(Duration.ofSeconds(15));
        assertThat(leader.problems())
                .singleElement()
                .asString()
                .contains("role=primary", "permission denied to patch pods");

        server().forbid(namespace.name());
        server().allow(namespace.name(), namespace.mode().role());
        Eventually.await(
                "the label is back",
                () -> {
                    time.advance(Duration.ofMillis(200));
                    granted(leader.renewLeader(new LeaseRenewal(held, TTL), soon()));
                    return leader.problems().isEmpty();
                });
        assertThat(namespace.object("pods", "a")).contains("\"role\":\"primary\"");
    }

    /// The manifests' settings, and the Endpoints of their Services, have the cluster's labels too.
    @ParameterizedTest
    @EnumSource
    void removing_the_cluster_deletes_only_its_state(TestNamespace.Mode mode) throws Exception {
        TestNamespace namespace = TestNamespace.on(server(), mode, "a");
        String resource = mode.name().toLowerCase(Locale.ROOT);
        String objects = KubernetesServer.in(namespace.name(), resource);
        server().ask(
                        "POST",
                        objects,
                        """
                        {"metadata": {"name": "demo-settings", "labels": {"application": "tamada", "cluster-name": "demo"}}}
                        """);
        DistributedConfigStore store = open(namespace, "a");
        granted(acquire(store));
        store.write(new DcsEntry.Initialize(null), Precondition.absent(), soon());
        assertThat(server().ask("GET", objects, "")).contains("demo-config", "acquireTime");

        assertThat(open(namespace, null).deleteCluster(soon()).isApplied()).isTrue();

        assertThat(server().ask("GET", objects, ""))
                .contains("demo-settings")
                .doesNotContain("demo-config", "acquireTime");
    }

    @Test
    void deleting_the_leader_object_does_not_free_the_lease() throws Exception {
        TestNamespace namespace = namespace("a", "b");
        DistributedConfigStore store = open(namespace, "a");
        DistributedConfigStore other = open(namespace, "b");
        LeaseGrant held = granted(acquire(store));
        assertThat(problem(other)).isEqualTo("none");
        server().ask("DELETE", KubernetesServer.in(namespace.name(), "endpoints/demo"), "");
        LeaseRequest wish = new LeaseRequest(MemberName.of("b"), TTL, LeaseRequest.Mode.IF_FREE);
        assertThat(other.acquireLeader(wish, soon())).isInstanceOf(LeaseResult.Refused.class);
        granted(store.renewLeader(new LeaseRenewal(held, TTL), soon()));
        assertThat(namespace.object("endpoints", "demo")).contains("\"leader\":\"a\"");
    }

    @Test
    void the_service_is_used_without_permission_to_look_up_the_api_servers() throws Exception {
        TestNamespace namespace = namespace("a");
        DistributedConfigStore store =
                closing(namespace.open("a", TTL, Map.of("bypass_api_service", true)));
        assertThat(problem(store)).isEqualTo("none");
    }

    @Test
    void the_manifests_are_accepted_without_a_pod_security_warning() throws Exception {
        server().kubectl("", "create", "namespace", "strict");
        server().kubectl(
                        "",
                        "label",
                        "namespace",
                        "strict",
                        "pod-security.kubernetes.io/warn=restricted");
        Path manifests = Path.of("../dist/src/main/dist/kubernetes");
        for (String kustomization : List.of("base", "configmaps")) {
            String all =
                    server().kubectl("", "kustomize", manifests.resolve(kustomization).toString());
            String said =
                    server().kubectl(all, "apply", "--dry-run=server", "-n", "strict", "-f", "-");
            assertThat(said.lines())
                    .hasSize(9)
                    .allMatch(l -> l.endsWith("created (server dry run)"));
        }
    }
}
