package io.tamada.node.doctor;

import io.tamada.ha.dcs.ReadResult;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.HaTimings;
import java.util.ArrayList;
import java.util.List;

/// Checks the reachability, latency and contents of the DCS.
final class StoreCheck implements Check {

    private static final String NAME = "store";

    /// A lease renewal takes several sequential requests, and each may be retried. A request that
    /// takes this fraction of the ttl leaves no time for that.
    private static final int TTL_DIVISOR = 20;

    private final StoreProbe probe;

    StoreCheck(StoreProbe probe) {
        this.probe = probe;
    }

    @Override
    public List<Diagnosis> examine(DiagnosticContext context) {
        List<Diagnosis> found = new ArrayList<>();
        switch (probe.result()) {
            case ReadResult.Unknown(String problem) -> unreachable(context, problem, found);
            case ReadResult.Seen(ClusterView view) -> {
                latency(context, found);
                view.problems()
                        .forEach(problem ->
                                found.add(
                                        Diagnosis.warning(
                                                NAME,
                                                problem,
                                                "a value that cannot be parsed is ignored",
                                                "correct it with tamadactl edit-config, or remove the key")));
                context.cluster()
                        .problems()
                        .forEach(problem ->
                                found.add(
                                        Diagnosis.warning(
                                                NAME,
                                                "dynamic configuration: " + problem,
                                                "all members use the substituted value",
                                                "correct it with tamadactl edit-config")));
            }
        }
        return found;
    }

    private static void unreachable(
            DiagnosticContext context, String problem, List<Diagnosis> found) {
        if (context.storeIsEmbedded()) {
            // The members run the embedded DCS, so it is unreachable until they start.
            return;
        }
        found.add(
                Diagnosis.problem(
                        NAME,
                        context.named(context.local().storeSection())
                                + ": no response within retry_timeout ("
                                + context.cluster().timings().retryTimeout().toSeconds()
                                + " s): "
                                + problem,
                        "without the DCS no member can become the leader, and a leader demotes itself when its lease expires",
                        "check that the DCS is running and reachable from this host (firewall, DNS, TLS, credentials)"));
    }

    private void latency(DiagnosticContext context, List<Diagnosis> found) {
        HaTimings timings = context.cluster().timings();
        if (probe.latency().compareTo(timings.ttl().dividedBy(TTL_DIVISOR)) > 0) {
            found.add(
                    Diagnosis.warning(
                            NAME,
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
