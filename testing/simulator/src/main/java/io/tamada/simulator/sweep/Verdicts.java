package io.tamada.simulator.sweep;

import io.tamada.dcs.Json;
import io.tamada.dcs.health.ClusterHealth;
import io.tamada.dcs.health.MemberReport;
import io.tamada.ha.HaNode;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.MemberName;
import io.tamada.operations.health.Claim;
import io.tamada.operations.health.HealthFacts;
import io.tamada.operations.journal.OwnTerm;
import io.tamada.rest.format.StatusJson;
import io.tamada.simulator.invariant.Judgement;
import io.tamada.simulator.world.AgentProcess;
import io.tamada.simulator.world.Machine;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// The verdict that an operator would get from a simulated cluster.
final class Verdicts {

    private Verdicts() {}

    /// Whether it says that writes would survive the loss of any host.
    static boolean promisesWrites(Stage stage) {
        Map<MemberName, MemberReport> reports = new HashMap<>();
        for (Machine host : stage.world().machines()) {
            AgentProcess agent = host.agent();
            HaNode node = agent == null || agent.process().isFrozen() ? null : agent.node();
            if (node != null) {
                Object document =
                        StatusJson.of(
                                node.status(),
                                () -> {},
                                host.clock().nanos(),
                                true,
                                List.of(),
                                OwnTerm.NONE);
                reports.put(host.member(), MemberReport.parse(Json.compact(document)));
            }
        }
        ClusterView view = stage.judgement().view();
        HealthFacts facts =
                new HealthFacts(
                        "sim",
                        view,
                        Judgement.settings(view),
                        !stage.world().store().isSilent(),
                        reports);
        return Claim.all(facts, ClusterHealth.of(facts), null).stream()
                .anyMatch(
                        claim -> claim.id().equals("writes_survive_host_loss") && claim.isProven());
    }
}
