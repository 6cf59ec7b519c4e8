package io.tamada.node.doctor;

import io.tamada.configuration.Finding;
import io.tamada.configuration.LocalConfiguration;
import io.tamada.ha.dcs.DcsProviders;
import io.tamada.ha.dcs.ReadResult;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// Runs read-only checks of the host and the configuration before anything is started.
public final class Doctor {

    private static final List<Check> CHECKS =
            List.of(
                    new ConfigurationCheck(),
                    new ProgramsCheck(),
                    new DataDirectoryCheck(),
                    new SecretsCheck(),
                    new TlsCheck(),
                    new CertificateUseCheck(),
                    new RestAccessCheck(),
                    new LoopbackCheck(),
                    new TransitionCheck(),
                    new AccessCheck(),
                    new ReplicationCheck(),
                    new ServerCheck(),
                    new MembersCheck(),
                    new VerdictCheck(),
                    new FencingCheck(),
                    new ResourceCheck());

    private Doctor() {}

    /// Runs the checks of the data directory and the executables that can prevent a start. They
    /// need neither the DCS nor a server.
    public static List<Finding> beforeStart(
            LocalConfiguration local, Path dataDir, Programs programs) {
        return Stream.concat(
                        DataDirectoryCheck.unusable(dataDir).stream()
                                .map(text ->
                                        new Finding(
                                                Finding.Severity.REFUSED,
                                                local.placeOf("postgresql", "data_dir"),
                                                "postgresql.data_dir",
                                                text)),
                        ProgramsCheck.absent(local, programs).stream())
                .toList();
    }

    /// Returns warnings about what would keep other hosts from connecting. They need neither the
    /// DCS nor a server, and prevent no start or reload.
    public static List<Finding> notices(LocalConfiguration local) {
        return Stream.of(
                        LoopbackCheck.flaws(local, DiagnosticContext.partnerHosts(local)),
                        CertificateUseCheck.flaws(local, local.document().section("postgresql")),
                        RestAccessCheck.flaws(local))
                .flatMap(List::stream)
                .map(flaw -> flaw.notice(local))
                .toList();
    }

    /// Reads the DCS, then runs all other checks.
    ///
    /// @param context a context without a view
    /// @return the distinct findings; empty if there are none
    public static List<Diagnosis> examine(DiagnosticContext context, DcsProviders providers)
            throws InterruptedException {
        return examine(context, StoreProbe.to(context, providers));
    }

    static List<Diagnosis> examine(DiagnosticContext context, StoreProbe probe)
            throws InterruptedException {
        DiagnosticContext seen =
                probe.result() instanceof ReadResult.Seen(var view)
                        ? context.seeing(view)
                        : context;
        List<Diagnosis> found = new ArrayList<>(new StoreCheck(probe).examine(seen));
        for (Check check : CHECKS) {
            found.addAll(check.examine(seen));
        }
        // Problems first, then in the order of the checks.
        return found.stream()
                .distinct()
                .sorted(java.util.Comparator.comparing(Diagnosis::severity).reversed())
                .toList();
    }

    /// Returns the findings for a configuration that is too broken for the other checks to run.
    public static List<Diagnosis> refused(LocalConfiguration local) {
        List<Diagnosis> found = new ArrayList<>(ConfigurationCheck.explained(local.findings()));
        found.addAll(SecretsCheck.readableFiles(local));
        return found;
    }
}
