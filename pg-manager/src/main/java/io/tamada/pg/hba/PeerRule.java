package io.tamada.pg.hba;

import io.tamada.pg.sql.Sql;
import java.util.List;

/// Lets the agent's operating system user, and nobody else, log in as a role without a password.
public record PeerRule(String role) {

    private static final String MAP = "tamada_agent";

    /// Returns the entry for `pg_hba.conf`.
    public String entry() {
        return "local all " + Sql.identifier(role) + " peer" + (isMapped() ? " map=" + MAP : "");
    }

    /// Returns the lines that the entry needs in `pg_ident.conf`.
    public List<String> mapping() {
        return isMapped()
                ? List.of(MAP + " " + Sql.identifier(systemUser()) + " " + Sql.identifier(role))
                : List.of();
    }

    /// Whether the role and the operating system user have different names.
    boolean isMapped() {
        return !role.equals(systemUser());
    }

    private static String systemUser() {
        return System.getProperty("user.name", "postgres");
    }
}
