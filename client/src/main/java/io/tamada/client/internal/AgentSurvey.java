package io.tamada.client.internal;

import io.tamada.client.ClientException;
import io.tamada.configuration.HostPort;
import io.tamada.dcs.health.MemberReport;
import io.tamada.ha.model.ClusterSettings;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberRole;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.PostgresState;
import io.tamada.ha.model.SystemId;
import io.tamada.operations.protocol.MemberIdentity;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Assembles the state of a cluster from its agents, without the DCS.
///
/// The survey starts with the addresses in the configuration, and takes the other members'
/// addresses from the first agent that responds. Each member's role and state come only from that
/// member itself. If no member is the leader, the one that the first agent last saw in the DCS is
/// shown as the last leader.
public final class AgentSurvey {
    private static final Duration TIMEOUT = Duration.ofSeconds(2);
    private static final int REST_PORT = 8008;

    private final ClusterDcs cluster;
    private final ClientSettings settings;
    private final MemberApi api;

    /// @param api must not check member names, because it is not yet known which member is at which
    ///   address
    public AgentSurvey(ClusterDcs cluster, MemberApi api) {
        this.cluster = cluster;
        this.settings = cluster.settings();
        this.api = api;
    }

    /// Returns the reported state; null if no agent of the cluster responds. With Citus, only the
    /// configured group is surveyed.
    public @Nullable GroupView view() {
        try {
            return ask();
        } catch (ClientException.InvalidConfiguration _) {
            return null;
        }
    }

    private @Nullable GroupView ask() {
        if (cluster.group() != null && !cluster.group().equals(settings.citusGroup())) {
            return null;
        }

        List<MemberStatus> seeds = seeds();
        List<RestReply> answers = api.getAll(seeds, "patroni", TIMEOUT);
        Map<String, MemberStatus> known = new LinkedHashMap<>();
        for (int i = 0; i < seeds.size(); i++) {
            MemberIdentity found = MemberIdentity.of(answers.get(i).report());
            String name = found.name();
            if (!name.isBlank() && found.is(cluster.name(), MemberName.of(name))) {
                known.putIfAbsent(name, at(name, seeds.get(i).apiUrl()));
            }
        }
        if (known.isEmpty()) {
            return null;
        }

        MemberStatus first = known.values().iterator().next();
        if (get(first, "cluster").at("members") instanceof List<?> members) {
            members.forEach(member -> addListed(member, known));
        }
        return assemble(List.copyOf(known.values()), ClusterSettings.of(get(first, "config")));
    }

    private GroupView assemble(List<MemberStatus> members, ClusterSettings dynamic) {
        ClusterView.Builder view = ClusterView.builder();
        List<MemberReport> reports = MemberApi.concurrently(members, this::report);
        boolean hasLeader = reports.stream().anyMatch(AgentSurvey::isRunningLeader);
        for (int i = 0; i < members.size(); i++) {
            MemberStatus listed = members.get(i);
            MemberReport report = reports.get(i);
            MemberStatus reported = report.update(listed);
            view.member(
                    !hasLeader && listed.role().equals(GroupView.LAST_LEADER)
                            ? reported.toBuilder().role(GroupView.LAST_LEADER).build()
                            : reported);
            if (isRunningLeader(report)) {
                view.leader(listed.name());
            }
            String id = MemberIdentity.of(report).systemId();
            if (!id.isBlank()) {
                view.initialized(new SystemId(id));
            }
        }
        return new GroupView(
                cluster.isCitus() ? settings.citusGroup() : null, view.build(), dynamic, false);
    }

    private MemberReport report(MemberStatus member) {
        MemberReport report = api.call(member, "GET", "patroni", null, TIMEOUT).report();
        return MemberIdentity.of(report).is(cluster.name(), member.name())
                ? report
                : MemberReport.unreachable("it has not responded");
    }

    private static boolean isRunningLeader(MemberReport report) {
        return report.state().equals(PostgresState.RUNNING.text())
                && (report.has(MemberRole.PRIMARY) || report.has(MemberRole.STANDBY_LEADER));
    }

    private static void addListed(@Nullable Object listed, Map<String, MemberStatus> known) {
        if (listed instanceof Map<?, ?> member
                && member.get("name") instanceof String name
                && member.get("api_url") instanceof String url) {
            // Prefer an address that has already responded to the published one.
            MemberStatus.Builder status = known.getOrDefault(name, at(name, url)).toBuilder();
            if (member.get("host") instanceof String host) {
                status.connUrl(
                        "postgres://" + bracketed(host) + ":" + member.get("port") + "/postgres");
            }
            if (String.valueOf(member.get("role")).matches(".*leader|promoted")) {
                status.role(GroupView.LAST_LEADER);
            }
            known.put(name, status.build());
        }
    }

    /// Returns the addresses to try first: the configured REST API, and the same port on the hosts
    /// of an embedded DCS's voters.
    private List<MemberStatus> seeds() {
        String address = settings.text("restapi", "connect_address");
        if (address == null) {
            address = settings.text("restapi", "listen");
        }
        HostPort own = address == null ? null : HostPort.parse(address, REST_PORT).orElse(null);
        if (own == null) {
            return List.of();
        }

        List<String> hosts = new ArrayList<>(own.hosts());
        for (String peer : cluster.connections().peers()) {
            HostPort.parse(peer, REST_PORT).ifPresent(parsed -> hosts.addAll(parsed.hosts()));
        }
        String scheme = settings.text("restapi", "certfile") == null ? "http" : "https";
        String url = scheme + "://%s:" + own.port() + "/patroni";
        return hosts.stream()
                .map(host -> List.of("*", "0.0.0.0", "::").contains(host) ? "localhost" : host)
                .distinct()
                .map(host -> at(host, url.formatted(bracketed(host))))
                .toList();
    }

    private static MemberStatus at(String name, @Nullable String apiUrl) {
        return MemberStatus.builder(MemberName.of(name)).apiUrl(apiUrl).build();
    }

    private static String bracketed(String host) {
        return host.contains(":") && !host.startsWith("[") ? "[" + host + "]" : host;
    }

    private ConfigDocument get(MemberStatus member, String path) {
        ConfigDocument document = api.call(member, "GET", path, null, TIMEOUT).config();
        return document == null ? ConfigDocument.EMPTY : document;
    }
}
