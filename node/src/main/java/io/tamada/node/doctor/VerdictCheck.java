package io.tamada.node.doctor;

import io.tamada.dcs.Json;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.Finding;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.Peer;
import io.tamada.ha.time.Deadline;
import io.tamada.node.internal.PeerClients;
import io.tamada.rest.HttpPeerClient;
import io.tamada.rest.MemberRelay;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Reports the cluster's health verdict from this member's running agent, so that `tamada doctor`
/// never says "no problems found" in an unhealthy cluster.
final class VerdictCheck implements Check {

    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    @Override
    public List<Finding> examine(DiagnosticContext context) throws InterruptedException {
        ConfigDocument verdict = verdict(context);
        if (!(verdict.at("reasons") instanceof List<?> reasons)
                || !(firstCause(reasons) instanceof Map<?, ?> first)) {
            return List.of();
        }

        Object about = first.get("member") == null ? "cluster" : first.get("member");
        return List.of(
                Topic.HEALTH.warning(
                        "the cluster is " + verdict.at("state"),
                        about + ": " + first.get("message"),
                        "run tamadactl doctor for all reasons"));
    }

    private static @Nullable Object firstCause(List<?> reasons) {
        return reasons.stream()
                .filter(reason ->
                        reason instanceof Map<?, ?> fields && !fields.containsKey("cause"))
                .findFirst()
                .orElse(null);
    }

    /// Returns an empty document if the agent does not run; other checks report why.
    private static ConfigDocument verdict(DiagnosticContext context) throws InterruptedException {
        ClusterView view = context.view();
        MemberStatus own = view == null ? null : view.member(context.local().name());
        String url = own == null ? null : own.apiUrl();
        if (url == null) {
            return ConfigDocument.EMPTY;
        }

        try (HttpPeerClient client = PeerClients.open(context.local())) {

            return client.forward(
                                    new Peer(context.local().name(), url),
                                    "GET",
                                    "/verdict",
                                    null,
                                    Deadline.after(context.time(), TIMEOUT))
                            instanceof MemberRelay.Reply.Answered(_, _, String text)
                    ? ConfigDocument.of(Json.parseObject(text))
                    : ConfigDocument.EMPTY;
        } catch (IOException | IllegalArgumentException _) {
            return ConfigDocument.EMPTY;
        }
    }
}
