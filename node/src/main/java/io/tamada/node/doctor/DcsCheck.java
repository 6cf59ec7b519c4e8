package io.tamada.node.doctor;

import io.tamada.configuration.DynamicReview;
import io.tamada.dcs.internal.AccessDenial;
import io.tamada.ha.dcs.ReadResult;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.Finding;
import io.tamada.ha.model.HaTimings;
import io.tamada.ha.model.Versioned;
import java.util.ArrayList;
import java.util.List;

/// Checks the reachability, latency and contents of the DCS.
final class DcsCheck implements Check {

    private static final String CONSEQUENCE =
            "without the DCS no member can become the leader, and a leader demotes itself when its lease expires";

    /// A lease renewal takes several sequential requests, and each may be retried. A request that
    /// takes this fraction of the ttl leaves no time for that.
    private static final int TTL_DIVISOR = 20;

    private final DcsProbe probe;

    DcsCheck(DcsProbe probe) {
        this.probe = probe;
    }

    @Override
    public List<Finding> examine(DiagnosticContext context) {
        List<Finding> found = new ArrayList<>();
        switch (probe.result()) {
            case ReadResult.Unknown(String problem) -> reportUnreachable(context, problem, found);
            case ReadResult.Seen(ClusterView view) -> {
                checkLatency(context, found);
                probe.causes().stream()
                        .filter(cause -> cause.code().equals(AccessDenial.CODE))
                        .forEach(cause ->
                                found.add(
                                        Topic.STORE.problem(
                                                cause.message(), CONSEQUENCE, cause.remedy())));
                view.problems()
                        .forEach(problem ->
                                found.add(
                                        Topic.STORE.warning(
                                                problem,
                                                "a value that cannot be parsed is ignored",
                                                "correct it with tamadactl edit-config, or remove the key")));
                context.cluster()
                        .problems()
                        .forEach(problem ->
                                found.add(
                                        Topic.STORE.warning(
                                                "dynamic configuration: " + problem,
                                                "all members use the substituted value",
                                                "correct it with tamadactl edit-config")));
                found.addAll(ignoredKeys(view));
                PartnerList.check(
                                context.local().dcsSection(),
                                context.local().dcsPeers(),
                                context.text(context.local().dcsSection(), "self_addr"),
                                probe.voters())
                        .ifPresent(found::add);
            }
        }
        return found;
    }

    private static List<Finding> ignoredKeys(ClusterView view) {
        Versioned<ConfigDocument> stored = view.config();
        return stored == null
                ? List.of()
                : DynamicReview.ignoredKeys(stored.value()).stream()
                        .map(key ->
                                Topic.STORE.warning(
                                        "dynamic configuration: " + key,
                                        "Tamada does not act on this key, even if Patroni does",
                                        "correct or remove it with tamadactl edit-config"))
                        .toList();
    }

    private void reportUnreachable(DiagnosticContext context, String problem, List<Finding> found) {
        // The members run an embedded DCS, so it is down until a majority of them has started.
        boolean expected = context.isDcsEmbedded() && !context.hasData();
        String section = context.nameAndLocation(context.local().dcsSection()) + ": ";
        for (Finding cause : probe.causes()) {
            found.add(
                    expected && !cause.code().equals(AccessDenial.CODE)
                            ? Topic.STORE.warning(
                                    section + cause.message(),
                                    "this is normal while a new cluster is being started",
                                    "start the other members")
                            : Topic.STORE.problem(
                                    section + cause.message(), CONSEQUENCE, cause.remedy()));
        }
        if (expected || !probe.causes().isEmpty()) {
            return;
        }

        if (context.isDcsEmbedded()) {
            found.add(
                    Topic.STORE.warning(
                            section + "the embedded DCS does not respond: " + problem,
                            CONSEQUENCE,
                            "start the agents of a majority of the voters, and check that they reach each other"));
            return;
        }

        found.add(
                Topic.STORE.problem(
                        context.nameAndLocation(context.local().dcsSection())
                                + ": no response within retry_timeout ("
                                + context.cluster().timings().retryTimeout().toSeconds()
                                + " s): "
                                + problem,
                        CONSEQUENCE,
                        "check that the DCS is running and reachable from this host (firewall, DNS, TLS, credentials)"));
    }

    private void checkLatency(DiagnosticContext context, List<Finding> found) {
        HaTimings timings = context.cluster().timings();
        if (probe.latency().compareTo(timings.ttl().dividedBy(TTL_DIVISOR)) > 0) {
            found.add(
                    Topic.STORE.warning(
                            "a read took "
                                    + probe.latency().toMillis()
                                    + " ms, with a ttl of "
                                    + timings.ttl().toSeconds()
                                    + " s",
                            "with slightly more load, a healthy leader can lose its lease",
                            "use a faster disk and network for the DCS, or set ttl to at least "
                                    + (probe.latency().toSeconds() + 1) * TTL_DIVISOR
                                    + " s"));
        }
    }
}
