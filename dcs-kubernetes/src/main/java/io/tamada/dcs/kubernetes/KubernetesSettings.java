package io.tamada.dcs.kubernetes;

import io.tamada.dcs.internal.StoreSection;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.internal.Values;
import java.nio.file.Path;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// A validated `kubernetes` section.
///
/// @param labels the labels of all objects and pods of the cluster, without the scope label
/// @param endpoint the leader's client endpoint if the cluster uses Endpoints objects; null for
///   ConfigMaps
/// @param busyCodes the HTTP status codes after which a request is retried
record KubernetesSettings(
        String namespace,
        Map<String, String> labels,
        String scopeLabel,
        RoleLabels roles,
        @Nullable LeaderEndpoint endpoint,
        boolean bypassService,
        @Nullable Path cacert,
        @Nullable String context,
        Set<Integer> busyCodes) {

    /// The status codes that are always retried. 502 comes from a proxy that lost the API server
    /// during a request.
    private static final Set<Integer> ALWAYS_BUSY = Set.of(429, 500, 502, 503, 504);

    /// Reads a section.
    ///
    /// @throws IllegalArgumentException for an invalid setting, with its name, its value and the
    ///   allowed values
    static KubernetesSettings of(ConfigDocument section) {
        return new Reader(new StoreSection("kubernetes", section)).settings();
    }

    private record Reader(StoreSection section) {

        KubernetesSettings settings() {
            Map<String, String> labels = labels("labels");
            if (labels.isEmpty()) {
                throw section.invalidSetting(
                        "labels",
                        "is missing; specify the labels of this cluster's pods, for example {application: tamada}");
            }
            String namespace = section.textOf(SectionSettings.NAMESPACE);
            LeaderEndpoint endpoint =
                    new LeaderEndpoint(namespace, section.text("pod_ip"), ports());
            return new KubernetesSettings(
                    namespace,
                    labels,
                    section.textOf(SectionSettings.SCOPE_LABEL),
                    roles(),
                    section.flagOf(SectionSettings.USE_ENDPOINTS) ? endpoint : null,
                    section.flagOf(SectionSettings.BYPASS_API_SERVICE),
                    section.file("cacert"),
                    section.text("context"),
                    codes());
        }

        private RoleLabels roles() {
            return new RoleLabels(
                    section.textOf(SectionSettings.ROLE_LABEL),
                    section.textOf(SectionSettings.LEADER_LABEL_VALUE),
                    section.textOf(SectionSettings.FOLLOWER_LABEL_VALUE),
                    section.textOf(SectionSettings.STANDBY_LEADER_LABEL_VALUE),
                    section.text("tmp_role_label"),
                    labels("bootstrap_labels"));
        }

        private Map<String, String> labels(String key) {
            Object value = section.at(key);
            if (value == null) {
                return Map.of();
            }
            if (!(value instanceof Map<?, ?> map)) {
                throw section.invalidSetting(
                        key, "'" + value + "' is not a mapping of labels to values");
            }
            Map<String, String> labels = new LinkedHashMap<>();
            map.forEach((name, text) -> labels.put(name.toString(), String.valueOf(text)));
            return Collections.unmodifiableMap(labels);
        }

        /// Defaults to PostgreSQL's port.
        private List<Map<String, Object>> ports() {
            Object value = section.at("ports");
            if (value == null) {
                return List.of(port(Map.of("port", 5432L)));
            }
            if (!(value instanceof List<?> items) || items.isEmpty()) {
                throw section.invalidSetting(
                        "ports", "'" + value + "' is not a list of {name, port}");
            }
            return items.stream().map(this::port).toList();
        }

        private Map<String, Object> port(Object item) {
            Object number = item instanceof Map<?, ?> map ? map.get("port") : null;
            long port = number == null ? 0 : Values.integer(number).orElse(0);
            if (port < 1 || port > 65_535) {
                throw section.invalidSetting(
                        "ports", "'" + item + "' does not contain a valid port (1 to 65535)");
            }
            Map<String, Object> result = new LinkedHashMap<>();
            Map<?, ?> parts = (Map<?, ?>) item;
            if (parts.get("name") instanceof String name) {
                result.put("name", name);
            }
            result.put("port", port);
            result.put("protocol", parts.get("protocol") instanceof String given ? given : "TCP");
            return result;
        }

        private Set<Integer> codes() {
            Set<Integer> codes = new TreeSet<>(ALWAYS_BUSY);
            for (String item : section.list("retriable_http_codes")) {
                long code = Values.integer(item).orElse(0);
                if (code < 400 || code > 599) {
                    throw section.invalidSetting(
                            "retriable_http_codes",
                            "'" + item + "' is not an HTTP status code from 400 to 599");
                }
                codes.add((int) code);
            }
            return codes;
        }
    }
}
