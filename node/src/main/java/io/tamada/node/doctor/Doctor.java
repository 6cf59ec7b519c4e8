package io.tamada.node.doctor;

import io.tamada.configuration.Diagnostic;
import io.tamada.configuration.Diagnostic.Severity;
import io.tamada.configuration.LocalConfiguration;
import io.tamada.configuration.SourceLocation;
import io.tamada.ha.dcs.DcsProviders;
import io.tamada.ha.dcs.ReadResult;
import io.tamada.ha.model.Finding;
import io.tamada.ha.time.SystemTime;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/// The list of a member's checks. `tamada doctor` runs it once, and the agent runs those that are
/// [due][HostCheck#due]. The checks of a running server are listed in
/// [io.tamada.pg.health.ServerChecks].
public final class Doctor {

    private static List<HostCheck> checks() {
        return List.of(
                new ConfigurationCheck(),
                new ProgramsCheck(),
                new DataDirectoryCheck(),
                new DiskSpaceCheck(),
                new SecretsCheck(),
                new TlsCheck(),
                new CertificateCheck(),
                new CertificateUseCheck(),
                new RestAccessCheck(),
                new LoopbackCheck(),
                new AccessCheck(),
                new ReplicationCheck(),
                new ServerCheck(),
                new MembersCheck(),
                new VerdictCheck(),
                new FencingCheck());
    }

    private Doctor() {}

    static List<HostCheck> checks(HostCheck.Due due) {
        return checks().stream().filter(check -> check.due() == due).toList();
    }

    /// Returns warnings about settings that would prevent other hosts from connecting. These checks
    /// need neither the DCS nor a server, and never prevent a start or a reload.
    public static List<Diagnostic> notices(LocalConfiguration local) {
        List<Diagnostic> notices = new ArrayList<>();
        try {
            for (HostCheck check : checks(HostCheck.Due.ON_LOAD)) {
                for (Finding found : check.run(DiagnosticContext.of(local, new SystemTime()))) {
                    SourceLocation place = local.locationOf(found.subject().split("\\.", -1));
                    notices.add(
                            new Diagnostic(Severity.NOTICE, place, found.subject(), found.text()));
                }
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        return notices;
    }

    /// Reads the DCS, then runs all other checks.
    ///
    /// @param context a context without a view
    /// @return the distinct findings; empty if there are none
    public static List<Finding> examine(DiagnosticContext context, DcsProviders providers)
            throws InterruptedException {
        DcsProbe probe = DcsProbe.run(context, providers);
        DiagnosticContext seen =
                probe.result() instanceof ReadResult.Seen(var view)
                        ? context.withView(view)
                        : context;
        List<Finding> found = new ArrayList<>(new DcsCheck(probe).run(seen));
        for (HostCheck check : checks()) {
            found.addAll(check.run(seen));
        }
        // Problems first, then in the order of the checks.
        return found.stream()
                .map(seen::withLocation)
                .distinct()
                .sorted(Comparator.comparing(Finding::severity).reversed())
                .toList();
    }

    /// Returns the findings for a configuration that is too broken for the other checks to run.
    public static List<Finding> refused(LocalConfiguration local) {
        List<Finding> found = new ArrayList<>(ConfigurationCheck.explained(local.findings()));
        found.addAll(SecretsCheck.readableFiles(local).findings());
        return found;
    }
}
