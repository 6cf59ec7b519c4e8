package io.tamada.harness;

import java.security.SecureRandom;
import java.util.HexFormat;

/// The logins of a cluster. Each has a random password of its own, so using the wrong one fails.
/// All clusters of one JVM share them, so one can replicate from another.
public enum Account {
    SUPERUSER("postgres"),
    REPLICATION("replicator"),
    REWIND("rewinder"),
    /// An ordinary client, without privileges.
    APPLICATION("app"),
    /// For commands to the REST API.
    OPERATOR("operator");

    private final String user;
    private final String password = randomPassword();

    Account(String user) {
        this.user = user;
    }

    public String user() {
        return user;
    }

    public String password() {
        return password;
    }

    /// Needs no quoting in YAML, SQL or a connection string.
    static String randomPassword() {
        byte[] bytes = new byte[12];
        new SecureRandom().nextBytes(bytes);
        return "pw" + HexFormat.of().formatHex(bytes);
    }
}
