package io.tamada.node.doctor;

import io.tamada.configuration.DynamicReview;
import io.tamada.dcs.internal.AccessDenial;
import io.tamada.ha.dcs.ReadResult;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.Finding;
import java.util.List;

/// Checks that this member can use the DCS, and understands the dynamic configuration in it.
record DcsCheck(DcsProbe probe) implements HostCheck {

    static final String TOPIC = "store";

    private static final String CONSEQUENCE =
            "without the DCS no member can become the leader, and a leader demotes itself when its lease expires";

    @Override
    public List<Finding> run(DiagnosticContext context) {
        CheckReport report = new CheckReport(TOPIC);
        switch (probe.result()) {
            case ReadResult.Unknown(String problem) -> reportUnreachable(context, problem, report);
            case ReadResult.Seen(ClusterView view) -> checkContent(context, view, report);
        }
        return report.findings();
    }

    private void checkContent(DiagnosticContext context, ClusterView view, CheckReport report) {
        probe.causes().stream()
                .filter(cause -> cause.code().equals(AccessDenial.CODE))
                .forEach(cause -> report.problem(cause.message(), CONSEQUENCE, cause.remedy()));
        for (String problem : view.problems()) {
            report.warning(
                    problem,
                    "a value that cannot be parsed is ignored",
                    "correct it with tamadactl edit-config, or remove the key");
        }
        for (String problem : context.cluster().problems()) {
            report.warning(
                    "dynamic configuration: " + problem,
                    "all members use the substituted value",
                    "correct it with tamadactl edit-config");
        }
        if (view.config() != null) {
            for (String key : DynamicReview.ignoredKeys(context.dynamic())) {
                report.warning(
                        "dynamic configuration: " + key,
                        "Tamada does not act on this key, even if Patroni does",
                        "correct or remove it with tamadactl edit-config");
            }
        }
        String section = context.local().dcsSection();
        String own = context.text(section, "self_addr");
        PartnerList.check(section, context.local().dcsPeers(), own, probe.voters())
                .ifPresent(report.findings()::add);
    }

    private void reportUnreachable(DiagnosticContext context, String problem, CheckReport report) {
        // The members run an embedded DCS, so it is down until a majority of them has started.
        boolean embedded = context.local().dcsListenSetting().isPresent();
        boolean expected = embedded && !context.hasData();
        String section = context.nameAndLocation(context.local().dcsSection()) + ": ";
        for (Finding cause : probe.causes()) {
            if (expected && !cause.code().equals(AccessDenial.CODE)) {
                String why = "this is normal while a new cluster is being started";
                report.warning(section + cause.message(), why, "start the other members");
            } else {
                report.problem(section + cause.message(), CONSEQUENCE, cause.remedy());
            }
        }
        if (expected || !probe.causes().isEmpty()) {
            return;
        }
        if (embedded) {
            report.warning(
                    section + "the embedded DCS does not respond: " + problem,
                    CONSEQUENCE,
                    "start the agents of a majority of the voters, and check that they reach each other");
        } else {
            report.problem(
                    section + "no response within retry_timeout: " + problem,
                    CONSEQUENCE,
                    "check that the DCS is running and reachable from this host (firewall, DNS, TLS, credentials)");
        }
    }
}
