package demo;

import io.tamada.ha.policy.Rule;
import io.tamada.harness.Cluster;
import io.tamada.harness.Member;
import io.tamada.testkit.Eventually;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/// The DCS keeps a setting from just before the faults, its history and the system identifier.
@NullMarked
final class IntactDcs implements Check {

    private static final String CHANGED = "maximum_lag_on_failover";

    private List<String> history = List.of();
    private String systemId = "";

    private static int value(Round round) {
        return (1 << 20) - round.number();
    }

    @Override
    public void before(Round round) {
        Cluster cluster = round.arena().cluster();
        Arena.persist(
                "the DCS has a new setting",
                () -> {
                    cluster.configure(Map.of(CHANGED, value(round)));
                    history = history(cluster.awaitPrimary());
                    systemId = systemId(cluster.awaitPrimary());
                });
    }

    @Override
    public void after(Round round) throws IOException {
        boolean reset =
                !round.arena()
                        .logs()
                        .since(round.begunNanos(), Rule.UPGRADE_SWITCHES_KEY.label())
                        .isEmpty();
        boolean upgraded = round.arena().isUpgraded();
        for (Member member : round.arena().cluster().members()) {
            Eventually.await(
                    member + " sees the setting",
                    () ->
                            member.rest()
                                    .json("/config")
                                    .at(CHANGED)
                                    .text()
                                    .equals(Integer.toString(value(round))));
            Eventually.await(
                    member + " sees the history " + history,
                    () -> reset || history(member).containsAll(history));
            Eventually.await(
                    member + " has the system identifier " + systemId,
                    () -> upgraded || systemId(member).equals(systemId));
        }
    }

    private static String systemId(Member member) throws IOException {
        return member.rest().json("/patroni").at("database_system_identifier").text();
    }

    /// Each timeline with its end.
    private static List<String> history(Member member) throws IOException {
        return member.rest().json("/history").items().stream()
                .map(line -> line.items().get(0).text() + "@" + line.items().get(1).text())
                .toList();
    }
}
