package io.tamada.node.doctor;

import io.tamada.ha.model.Finding;
import io.tamada.ha.model.MemberRole;
import io.tamada.pg.hba.HbaRules;
import io.tamada.pg.hba.HbaRules.HbaVerdict;
import io.tamada.pg.internal.Credentials;
import io.tamada.pg.internal.PostgresText;
import io.tamada.pg.settings.ServerSettings;
import io.tamada.pg.source.LoginRehearsal;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// Checks what no login can show about the entries of `pg_hba.conf`: that none is open to everyone,
/// and that those which apply only after a promotion admit the other members.
final class AccessCheck implements Check {

    @Override
    public List<Finding> examine(DiagnosticContext context) {
        ServerSettings settings = context.settings();
        if (settings == null
                || DiagnosticContext.text(context.postgresql(), "parameters", "hba_file") != null) {
            return List.of();
        }
        HbaRules rules = HbaRules.of(entriesOfPrimary(settings));
        List<Finding> found = new ArrayList<>();
        for (String line : rules.openToAll()) {
            found.add(
                    Topic.PG_HBA.warning(
                            "the entry '" + line + "' trusts every address",
                            "any client that reaches the port can connect without a password",
                            "restrict the entry to the network of the members, and use the method scram-sha-256"));
        }
        LoginRehearsal logins = new LoginRehearsal(settings);
        if (logins.rulesDependOnRole() && !rules.rules().isEmpty()) {
            for (String host : context.otherHosts()) {
                checkLogin(rules, "replication", settings.replication, host, found);
                if (settings.repair.useRewind()) {
                    checkLogin(rules, settings.database, logins.rewindRole(), host, found);
                }
            }
        }
        return List.copyOf(found);
    }

    /// Returns the configured entries, else those in the existing file, else those that the
    /// bootstrap would add.
    private static List<String> entriesOfPrimary(ServerSettings settings) {
        List<String> configured = settings.hba.forRole(MemberRole.PRIMARY);
        if (configured != null && !configured.isEmpty()) {
            return configured;
        }
        try {
            return PostgresText.read(settings.configDir.resolve("pg_hba.conf")).lines();
        } catch (IOException _) {
            return settings.bootstrap.hba();
        }
    }

    private static void checkLogin(
            HbaRules rules, String database, Credentials role, String host, List<Finding> found) {
        String user = role.usernameOrSystemUser();
        HbaVerdict verdict =
                rules.evaluate(database, user, host, "disable".equals(role.tls().get("sslmode")));
        if (verdict == HbaVerdict.REJECTED || verdict == HbaVerdict.NO_LINE) {
            found.add(
                    Topic.PG_HBA.problem(
                            "the entries for a primary do not admit user %s from %s to %s"
                                    .formatted(user, host, database),
                            "that member cannot replicate or be rewound when this member is the primary",
                            "add an entry for this user and host, before any that rejects them"));
        }
    }
}
