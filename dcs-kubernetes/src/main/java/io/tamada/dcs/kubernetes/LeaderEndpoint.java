package io.tamada.dcs.kubernetes;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Builds the subsets of the Endpoints object that routes clients to the leader's pod.
///
/// @param ip overrides the pod's IP address; null to use the pod's
/// @param ports in the Kubernetes format
record LeaderEndpoint(String namespace, @Nullable String ip, List<Map<String, Object>> ports) {

    /// Returns the subsets; empty while the pod has no IP address.
    List<?> subsets(KubeObject pod) {
        String address = ip == null ? pod.address() : ip;
        if (address == null) {
            return List.of();
        }
        Map<String, Object> target = new LinkedHashMap<>();
        target.put("ip", address);
        if (pod.name().indexOf('.') < 0) {
            target.put("hostname", pod.name());
        }
        if (pod.node() != null) {
            target.put("nodeName", pod.node());
        }
        target.put(
                "targetRef",
                Map.of(
                        "kind",
                        "Pod",
                        "namespace",
                        namespace,
                        "name",
                        pod.name(),
                        "uid",
                        pod.uid()));
        return List.of(Map.of("addresses", List.of(target), "ports", ports));
    }
}
