package io.tamada.dcs.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dcs.KeyValueStore.Entry;
import io.tamada.dcs.codec.ClusterCodec;
import io.tamada.ha.dcs.DcsKey;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.FailoverRequest;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.SystemId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// The annotations match Patroni's. The expected values are those of a Patroni cluster.
class AnnotationLayoutTest {

    private static final AnnotationLayout ENDPOINTS = new AnnotationLayout("demo", true);

    private static KubeObject object(String name, Map<String, String> annotations) {
        return new KubeObject(name, "uid", 7, Map.of(), annotations, null, null, List.of());
    }

    private static ClusterView view(KubeObject... objects) {
        ObjectCache cache = ObjectCache.EMPTY.withList(9, List.of(objects));
        KubeObject pod =
                object("demo-0", Map.of("status", "{\"state\":\"running\",\"role\":\"replica\"}"));
        return ClusterCodec.decode(
                ENDPOINTS.entries(
                        cache, ObjectCache.EMPTY.withList(9, List.of(pod, object("x", Map.of())))));
    }

    @Test
    void objects_are_named_as_patroni_names_them() {
        assertThat(Stream.of(DcsKey.Single.values()).map(ENDPOINTS::object).distinct())
                .containsExactlyInAnyOrder("demo", "demo-config", "demo-sync", "demo-failover");
        assertThat(new AnnotationLayout("demo", false).object(DcsKey.Single.LEADER))
                .isEqualTo("demo-leader");
    }

    @Test
    void a_cluster_of_patroni_is_understood() {
        ClusterView view =
                view(
                        object(
                                "demo-config",
                                Map.of(
                                        "config", "{\"ttl\":30}",
                                        "initialize", "7366891110011223344",
                                        "history", "[[1,7,\"no recovery target specified\"]]")),
                        object(
                                "demo",
                                Map.of(
                                        "optime", "50616688",
                                        "slots", "{\"demo_1\":50616688}",
                                        "retain_slots", "[\"demo_0\", \"demo_1\"]",
                                        "failsafe", "{\"demo-0\":\"http://a/patroni\"}")),
                        object("demo-failover", Map.of("member", "demo-1")),
                        object(
                                "demo-sync",
                                Map.of(
                                        "leader",
                                        "demo-0",
                                        "sync_standby",
                                        "demo-1",
                                        "quorum",
                                        "0")));
        assertThat(view.problems()).isEmpty();
        assertThat(view.systemId()).isEqualTo(new SystemId("7366891110011223344"));
        assertThat(view.timeline()).isEqualTo(2);
        assertThat(view.status().optime()).isEqualTo(Lsn.of(50616688));
        assertThat(view.status().slots()).containsOnlyKeys("demo_1");
        assertThat(view.status().retainSlots()).isEqualTo(Set.of("demo_0", "demo_1"));
        assertThat(view.failsafe().value().includes(MemberName.of("demo-0"))).isTrue();
        assertThat(view.sync().value().standbys()).containsExactly(MemberName.of("demo-1"));

        assertThat(Objects.requireNonNull(view.failover()).value())
                .isEqualTo(new FailoverRequest.Failover(MemberName.of("demo-1")));
        assertThat(view.members()).containsOnlyKeys(MemberName.of("demo-0"));
    }

    @Test
    void fields_become_annotations_and_missing_ones_are_removed() {
        assertThat(
                        ENDPOINTS.annotations(
                                DcsKey.Single.STATUS, "{\"optime\":5,\"slots\":{\"a\":5}}"))
                .containsEntry("optime", "5")
                .containsEntry("slots", "{\"a\":5}")
                .containsEntry("retain_slots", null);
        assertThat(ENDPOINTS.annotations(DcsKey.Single.FAILOVER, "{}"))
                .containsEntry("leader", null)
                .containsEntry("member", null)
                .containsEntry("scheduled_at", null);
    }

    @Test
    void the_acknowledged_position_and_the_author_end_when_patroni_publishes_another_optime() {
        Map<String, String> stored = new HashMap<>();
        ENDPOINTS
                .annotations(
                        DcsKey.Single.STATUS,
                        "{\"optime\":9,\"acknowledged_lsn\":5,\"written_by\":\"a\"}")
                .forEach((name, text) -> stored.compute(name, (_, _) -> text));
        assertThat(view(object("demo", stored)).status().acknowledged()).isEqualTo(Lsn.of(5));

        assertThat(view(object("demo", stored)).status().author()).hasToString("a");

        stored.put("optime", "19");
        ClusterView view = view(object("demo", stored));
        assertThat(view.status().acknowledged()).isNull();
        assertThat(view.status().author()).isNull();
        assertThat(view.problems()).isEmpty();
    }

    @Test
    void an_entry_keeps_its_revision_while_others_in_its_object_change() {
        Entry before =
                AnnotationLayout.entry(
                        DcsKey.Single.CONFIG, object("demo-config", Map.of("config", "{}")));
        Entry after =
                AnnotationLayout.entry(
                        DcsKey.Single.CONFIG,
                        object("demo-config", Map.of("config", "{}", "history", "[]")));
        assertThat(after).isEqualTo(before);
    }
}
