package io.tamada.ctl.command;

import io.tamada.client.ClientException;
import io.tamada.client.ClusterClient;
import io.tamada.client.ClusterSnapshot;
import io.tamada.client.MemberVersions;
import io.tamada.client.Outcome;
import io.tamada.ctl.CtlError;
import io.tamada.ha.model.MemberStatus;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "version",
        description =
                "Shows the version of tamadactl and, if a cluster is given, the versions of its members.",
        footer = {"  tamadactl version", "  tamadactl version batman pg0"})
final class VersionCommand extends CtlCommand {

    /// The version of Patroni whose behavior this tool matches.
    private static final String COMPATIBLE = "4.1.4";

    @Parameters(index = "0", paramLabel = "CLUSTER", arity = "0..1")
    private @Nullable String cluster;

    @Parameters(index = "1..*", paramLabel = "MEMBER", arity = "0..*")
    private List<String> members = List.of();

    @Option(names = "--group", paramLabel = "N", description = "Citus group.")
    private @Nullable Integer group;

    private Outcome outcome = Outcome.DONE;

    /// The version of this build.
    static String toolVersion() {
        String version = VersionCommand.class.getPackage().getImplementationVersion();
        return version == null ? "development" : version;
    }

    @Override
    protected Outcome execute() {
        console()
                .line(
                        ctl.asPatronictl()
                                ? "patronictl version " + COMPATIBLE
                                : "tamadactl version " + toolVersion());
        if (cluster == null) {
            return Outcome.DONE;
        }
        console().line("");
        ClusterClient target = ctl.open(cluster, group);

        List<String> unknown = new ArrayList<>(members);
        for (ClusterSnapshot view : target.snapshots()) {
            for (MemberStatus member : view.members()) {
                if (members.isEmpty() || members.contains(member.name().value())) {
                    console().line(member.name() + ": " + versions(target, member));
                    unknown.removeIf(member.name().value()::equals);
                }
            }
        }
        if (!unknown.isEmpty()) {
            ctl.failIfStrict(
                    "not members of cluster %s: %s".formatted(cluster, String.join(", ", unknown)));
        }
        return outcome;
    }

    private String versions(ClusterClient target, MemberStatus member) {
        try {
            MemberVersions found = target.versions(member);
            return found.tamada()
                            .filter(_ -> !ctl.asPatronictl())
                            .map(version -> "Tamada " + version)
                            .orElse("Patroni " + found.patroni())
                    + found.postgres().map(version -> " PostgreSQL " + version).orElse("");
        } catch (ClientException.InvalidConfiguration | ClientException.Interrupted e) {
            throw e;
        } catch (ClientException e) {
            outcome = Outcome.REFUSED;
            return "failed to get version: " + CtlError.text(e);
        }
    }
}
