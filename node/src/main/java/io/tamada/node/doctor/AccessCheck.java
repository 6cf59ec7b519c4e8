package io.tamada.node.doctor;

import io.tamada.ha.model.Finding;
import io.tamada.ha.model.MemberRole;
import io.tamada.io.host.HostNames;
import io.tamada.pg.config.trial.LockOuts;
import io.tamada.pg.hba.HbaRules;
import io.tamada.pg.internal.PostgresText;
import io.tamada.pg.settings.ServerSettings;
import io.tamada.pg.source.LoginRehearsal;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Checks that the entries of `pg_hba.conf` admit the agent and the other members, with the code by
/// which the agent rejects a change of them. It leaves out what [ServerCheck] tries on a running
/// server.
final class AccessCheck implements HostCheck {

    private static final String ADMIT =
            "add an entry for this user and host before any that rejects them, and configure the password or certificate that it requires";

    /// The entries of a primary, and where they come from.
    private record Source(Kind kind, String name, List<String> lines) {}

    private enum Kind {
        CONFIGURATION,
        FILE,
        /// The bootstrap also adds the entry that the agent needs.
        NEW_CLUSTER
    }

    @Override
    public List<Finding> run(DiagnosticContext context) {
        ServerSettings settings = context.settings();
        Source source = settings == null ? null : source(context, settings);
        if (settings == null || source == null) {
            return List.of();
        }
        HbaRules rules = HbaRules.of(source.lines());
        CheckReport report = new CheckReport("pg_hba");
        for (String line : rules.openToAll()) {
            report.warning(
                    source.name() + ": the entry '" + line + "' trusts every address",
                    "any client that reaches the port can connect without a password",
                    "restrict the entry to the network of the members, and use the method scram-sha-256");
        }
        // A running server reports the errors in its own file.
        if (source.kind() != Kind.FILE || !context.isServerRunning()) {
            for (String line : rules.invalidLines()) {
                report.problem(
                        source.name()
                                + ": '"
                                + LockOuts.maskSecrets(line)
                                + "' is not a valid entry",
                        "PostgreSQL does not start with an invalid entry, and a running server keeps its previous rules",
                        "use the format: host DATABASE USER ADDRESS/LENGTH METHOD");
            }
        }

        boolean untried =
                !context.isServerRunning() || new LoginRehearsal(settings).rulesDependOnRole();
        if (untried && source.kind() != Kind.NEW_CLUSTER) {
            String why = "the agent cannot monitor or manage its server";
            LockOuts.ofAgent(settings, source.lines())
                    .ifPresent(text -> report.problem(source.name() + ": " + text, why, ADMIT));
        }
        Set<String> others = context.otherHosts();
        Collection<String> hosts = others.isEmpty() && untried ? ownHosts(settings) : others;
        for (String text : LockOuts.ofMembers(settings, source.lines(), hosts)) {
            String why = "that member cannot follow this one when it is the primary";
            report.problem(source.name() + ": " + text, why, ADMIT);
        }
        return report.findings();
    }

    /// Returns the configured entries, else those in the existing file, else those of a new
    /// cluster. Returns null if they will come from another member or from a backup.
    private static @Nullable Source source(DiagnosticContext context, ServerSettings settings) {
        if (DiagnosticContext.text(context.postgresql(), "parameters", "hba_file") != null) {
            return null;
        }
        List<String> configured = settings.hba.forRole(MemberRole.PRIMARY);
        if (configured != null && !configured.isEmpty()) {
            return new Source(Kind.CONFIGURATION, "postgresql.pg_hba", configured);
        }
        var file = settings.configDir.resolve("pg_hba.conf");
        try {
            return new Source(Kind.FILE, file.toString(), PostgresText.read(file).lines());
        } catch (IOException _) {
            return context.mayBootstrap() && settings.bootstrap.custom() == null
                    ? new Source(Kind.NEW_CLUSTER, "bootstrap.pg_hba", afterInitdb(settings))
                    : null;
        }
    }

    private static List<String> afterInitdb(ServerSettings settings) {
        String method =
                Objects.requireNonNullElse(settings.bootstrap.authentication("host"), "md5");
        List<String> lines = new ArrayList<>(settings.bootstrap.hba());
        lines.add("host all,replication all 127.0.0.1/32 " + method);
        lines.add("host all,replication all ::1/128 " + method);
        return lines;
    }

    /// Returns this member's hosts, which stand in for the others while none is known, because all
    /// members usually have the same entries. A name that resolves to a loopback address only on
    /// this host is left out: no other member connects from there.
    private static List<String> ownHosts(ServerSettings settings) {
        return settings.connectAddress.hosts().stream()
                .filter(host -> HostNames.hiddenLoopback(host).isEmpty())
                .toList();
    }
}
