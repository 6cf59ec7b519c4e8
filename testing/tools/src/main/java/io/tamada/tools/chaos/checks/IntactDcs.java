package io.tamada.tools.chaos.checks;

import io.tamada.ha.policy.Rule;
import io.tamada.harness.Cluster;
import io.tamada.harness.JsonTree;
import io.tamada.harness.Member;
import io.tamada.testkit.internal.Eventually;
import io.tamada.tools.chaos.Arena;
import io.tamada.tools.chaos.Check;
import io.tamada.tools.chaos.Round;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/// The DCS keeps the configuration from just before the faults, its history and the system
/// identifier.
@NullMarked
public final class IntactDcs implements Check {

    private static final String CHANGED = "maximum_lag_on_failover";

    private static final Pattern TITLE = Pattern.compile("Cluster: \\S+ \\((\\d+)\\)");

    /// Operations and remedies change these for good.
    private static final Set<String> OPERATED = Set.of("pg_hba", "archived_timeline", "pause");

    private Map<String, String> settings = Map.of();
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
                    settings = settings(cluster.awaitPrimary().rest().configuration());
                    settings.put(CHANGED, Integer.toString(value(round)));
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
                    member + " sees the configuration " + settings,
                    () -> settings(member.rest().configuration()).equals(settings));
            Eventually.await(
                    member + " sees the history " + history,
                    () -> reset || history(member).containsAll(history));
            Eventually.await(
                    member + " has the system identifier " + systemId,
                    () -> upgraded || systemId(member).equals(systemId));
        }
        Cluster cluster = round.arena().cluster();
        Eventually.await(
                "the DCS has the primary's system identifier",
                () -> {
                    Matcher title = TITLE.matcher(cluster.ctl("list"));
                    return title.find() && title.group(1).equals(systemId(cluster.awaitPrimary()));
                });
    }

    private static Map<String, String> settings(JsonTree section) {
        Map<String, String> found = new TreeMap<>();
        if (section.value() instanceof Map<?, ?> entries) {
            entries.forEach((name, value) ->
                    found.put(
                            String.valueOf(name),
                            value instanceof Map
                                    ? settings(new JsonTree(value)).toString()
                                    : String.valueOf(value)));
        }
        found.keySet().removeAll(OPERATED);
        return found;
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
