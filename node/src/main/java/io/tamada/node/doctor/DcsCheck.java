package io.tamada.node.doctor;

import io.tamada.configuration.DynamicReview;
import io.tamada.dcs.internal.AccessDenial;
import io.tamada.ha.dcs.ReadResult;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.Finding;
import java.util.ArrayList;
import java.util.List;

/// Checks that this member can use the DCS, and understands the dynamic configuration in it.
record DcsCheck(DcsProbe probe) implements HostCheck {

    private static final String CONSEQUENCE =
            "without the DCS no member can become the leader, and a leader demotes itself when its lease expires";

    @Override
    public List<Finding> run(DiagnosticContext context) {
        List<Finding> found = new ArrayList<>();
        switch (probe.result()) {
            case ReadResult.Unknown(String problem) -> reportUnreachable(context, problem, found);
            case ReadResult.Seen(ClusterView view) -> {
                for (Finding cause : probe.causes()) {
                    if (cause.code().equals(AccessDenial.CODE)) {
                        found.add(
                                Topic.STORE.problem(cause.message(), CONSEQUENCE, cause.remedy()));
                    }
                }
                for (String problem : view.problems()) {
                    found.add(
                            Topic.STORE.warning(
                                    problem,
                                    "a value that cannot be parsed is ignored",
                                    "correct it with tamadactl edit-config, or remove the key"));
                }
                for (String problem : context.cluster().problems()) {
                    found.add(
                            Topic.STORE.warning(
                                    "dynamic configuration: " + problem,
                                    "all members use the substituted value",
                                    "correct it with tamadactl edit-config"));
                }
                for (String key :
                        view.config() == null
                                ? List.<String>of()
                                : DynamicReview.ignoredKeys(context.dynamic())) {
                    found.add(
                            Topic.STORE.warning(
                                    "dynamic configuration: " + key,
                                    "Tamada does not act on this key, even if Patroni does",
                                    "correct or remove it with tamadactl edit-config"));
                }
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

        found.add(
                context.isDcsEmbedded()
                        ? Topic.STORE.warning(
                                section + "the embedded DCS does not respond: " + problem,
                                CONSEQUENCE,
                                "start the agents of a majority of the voters, and check that they reach each other")
                        : Topic.STORE.problem(
                                section + "no response within retry_timeout: " + problem,
                                CONSEQUENCE,
                                "check that the DCS is running and reachable from this host (firewall, DNS, TLS, credentials)"));
    }
}
