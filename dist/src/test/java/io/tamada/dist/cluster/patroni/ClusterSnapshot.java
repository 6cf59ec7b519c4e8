package io.tamada.dist.cluster.patroni;

import io.tamada.dcs.Json;
import io.tamada.harness.JsonTree;
import io.tamada.harness.Member;
import io.tamada.testkit.internal.EtcdServer;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// What scripts and monitoring can see of a cluster: its DCS keys, REST answers and callbacks,
/// without what differs from run to run.
final class ClusterSnapshot {

    static final String CALLBACKS = "callbacks.log";

    private static final List<String> CHECKS =
            List.of(
                    "/",
                    "/primary",
                    "/read-write",
                    "/leader",
                    "/standby-leader",
                    "/replica",
                    "/read-only",
                    "/sync",
                    "/async",
                    "/read-only-sync",
                    "/health",
                    "/liveness",
                    "/readiness");

    /// Their presence is compared, not their values.
    private static final Set<String> VOLATILE =
            Set.of(
                    "conn_url",
                    "api_url",
                    "version",
                    "xlog_location",
                    "replay_lsn",
                    "receive_lsn",
                    "optime",
                    "postmaster_start_time",
                    "dcs_last_seen",
                    "database_system_identifier",
                    "location",
                    "received_location",
                    "replayed_location",
                    "replayed_timestamp",
                    "port",
                    "lsn",
                    "lag",
                    "receive_lag",
                    "replay_lag");

    /// Fields that only Tamada has, listed in docs/reference/patroni.md.
    private static final Set<String> OWN =
            Set.of(
                    "tamada",
                    "software",
                    "alarm",
                    "progress",
                    "data_timeline",
                    "lineage",
                    "acknowledged_lsn",
                    "lossless_ends",
                    "written_by",
                    "lease_renewal",
                    "lease_ttl_ms",
                    "waits_for_lease",
                    "member_tags",
                    "upgrade");

    private ClusterSnapshot() {}

    /// One line for each key, health check, status document and list of callbacks.
    static List<String> ofMembers(List<Member> members) throws IOException {
        List<String> lines = new ArrayList<>();
        for (Member member : members) {
            lines.add(
                    member
                            + " callbacks "
                            + callbacks(member).stream()
                                    .filter(line -> !line.startsWith("on_reload"))
                                    .map(ClusterSnapshot::withOneRoleAtStop)
                                    .toList());
            if (member.agent().isPresent()) {
                lines.add(
                        member
                                + " checks "
                                + CHECKS.stream()
                                        .filter(path -> member.rest().status(path) == 200)
                                        .toList());
                lines.add(
                        member
                                + " /patroni "
                                + stable(Json.parse(member.rest().get("/patroni").body())));
            }
        }
        return lines;
    }

    /// Patroni says `demoted` if it happens to release the key before the postmaster has exited.
    private static String withOneRoleAtStop(String line) {
        return line.replaceFirst("^on_stop (demoted|standby_leader)", "on_stop primary");
    }

    static List<String> callbacks(Member member) throws IOException {
        Path file = member.folder().resolve(CALLBACKS);
        return Files.exists(file) ? Files.readAllLines(file) : List.of();
    }

    /// @param asked answers `/cluster` and `/history`
    static List<String> ofDcs(EtcdServer etcd, String prefix, Member asked)
            throws IOException, InterruptedException {
        List<String> lines = new ArrayList<>();
        keys(etcd, prefix).forEach((key, value) -> lines.add("/" + key + " " + stable(key, value)));
        lines.add("GET /cluster " + stable(asked.rest().json("/cluster").value()));
        lines.add("GET /history " + history(asked.rest().json("/history")));
        return lines;
    }

    private static Object stable(String key, String value) {
        return switch (key) {
            case "leader" -> value;
            case "initialize" -> value.isEmpty();
            case "history" -> history(JsonTree.of(value));
            case "failsafe" -> new TreeSet<>(Json.parseObject(value).keySet());
            default -> {
                Map<String, Object> document = new TreeMap<>(Json.parseObject(value));
                if (key.startsWith("members/")) {
                    document.remove("location");
                    // Patroni keeps it false for a standby leader, which is never promoted.
                    if ("standby_leader".equals(document.get("role"))) {
                        document.remove("checkpoint_after_promote");
                    }

                } else if (key.equals("status")
                        && document.get("slots") instanceof Map<?, ?> slots) {
                    document.put(
                            "slots",
                            slots.keySet().stream().map(String::valueOf).sorted().toList());
                }
                yield stable(document);
            }
        };
    }

    /// Without positions and times.
    static List<String> history(JsonTree history) {
        return history.items().stream()
                .map(JsonTree::items)
                .map(line ->
                        line.get(0).text()
                                + " "
                                + line.get(2).text()
                                + " "
                                + line.size()
                                + " "
                                + line.getLast().text())
                .toList();
    }

    static Object stable(@Nullable Object value) {
        if (value instanceof Map<?, ?> map) {
            Map<String, Object> result = new TreeMap<>();
            map.forEach((key, item) ->
                    result.put(key.toString(), VOLATILE.contains(key) ? "*" : stable(item)));
            result.keySet().removeAll(OWN);
            return result;
        }
        return value instanceof List<?> list
                ? list.stream().map(ClusterSnapshot::stable).toList()
                : String.valueOf(value);
    }

    private static Map<String, String> keys(EtcdServer etcd, String prefix)
            throws IOException, InterruptedException {
        String range =
                Json.compact(
                        Map.of("key", encoded(prefix + "/"), "range_end", encoded(prefix + "0")));
        HttpRequest request =
                HttpRequest.newBuilder(
                                URI.create("http://127.0.0.1:" + etcd.port() + "/v3/kv/range"))
                        .timeout(Duration.ofSeconds(10))
                        .POST(HttpRequest.BodyPublishers.ofString(range))
                        .build();
        Map<String, String> keys = new TreeMap<>();
        try (HttpClient http =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
            for (JsonTree entry :
                    JsonTree.of(http.send(request, HttpResponse.BodyHandlers.ofString()).body())
                            .at("kvs")
                            .items()) {
                keys.put(
                        decoded(entry.at("key")).substring(prefix.length() + 1),
                        decoded(entry.at("value")));
            }
        }
        return keys;
    }

    private static String encoded(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
    }

    private static String decoded(JsonTree field) {
        return new String(
                Base64.getDecoder().decode(Objects.toString(field.value(), "")),
                StandardCharsets.UTF_8);
    }
}
