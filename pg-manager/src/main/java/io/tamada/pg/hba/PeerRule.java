package io.tamada.pg.hba;

import io.tamada.pg.sql.Sql;
import java.util.List;
import java.util.stream.Stream;

/// Lets the agent's operating system user, and nobody else, log in as a role without a password.
public record PeerRule(String role) {

    private static final String MAP = "tamada_agent";
    private static final String MAPPING_COMMENT = " # for the agent's rule in pg_hba.conf";

    /// Returns the entry for `pg_hba.conf`.
    public String entry() {
        return "local all " + Sql.identifier(role) + " peer" + (isMapped() ? " map=" + MAP : "");
    }

    /// Returns the lines that the entry needs in `pg_ident.conf`.
    public List<String> mapping() {
        return isMapped() ? List.of(mapLine()) : List.of();
    }

    /// Returns the user's lines of `pg_ident.conf`. The agent's mapping is added for as long as an
    /// entry of `pg_hba.conf` refers to it.
    public List<String> withAgentMapping(List<String> ident, List<String> hba) {
        boolean named =
                AccessLine.in(hba, true).stream()
                        .flatMap(line -> AccessLine.fields(line.code()))
                        .anyMatch(field -> AccessLine.unquoted(field).equals("map=" + MAP));
        // The mapping comes first, because the user's last line may end with a backslash.
        return named
                ? Stream.concat(Stream.of(mapLine() + MAPPING_COMMENT), ident.stream()).toList()
                : ident;
    }

    /// Returns the lines of `pg_ident.conf` without the one that [#withAgentMapping] has added.
    public static List<String> withoutAgentMapping(List<String> ident) {
        return ident.stream().filter(line -> !line.endsWith(MAPPING_COMMENT)).toList();
    }

    private String mapLine() {
        return MAP + " " + Sql.identifier(systemUser()) + " " + Sql.identifier(role);
    }

    /// Whether the role and the operating system user have different names.
    boolean isMapped() {
        return !role.equals(systemUser());
    }

    private static String systemUser() {
        return System.getProperty("user.name", "postgres");
    }
}
