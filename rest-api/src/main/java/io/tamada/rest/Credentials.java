package io.tamada.rest;

import io.tamada.ha.model.ConfigDocument;
import io.tamada.operations.protocol.MemberLogin;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import org.jspecify.annotations.Nullable;

/// A user name and password for basic authentication. The password is never displayed.
public record Credentials(String user, String password) {

    /// Parses `authentication: {username, password}` or its short form `auth: user:password`.
    /// Returns null if neither is set.
    ///
    /// @throws IllegalArgumentException if the user name or the password is missing
    public static @Nullable Credentials of(String sectionName, ConfigDocument section) {
        ConfigDocument given = section.section("authentication");
        Object user = given.at("username");
        Object password = given.at("password");
        if (user != null && password != null) {
            return new Credentials(user.toString(), password.toString());
        }
        if (user != null || password != null) {
            throw new IllegalArgumentException(
                    sectionName + ".authentication: both username and password are required");
        }
        Object both = section.at("auth");
        if (both == null) {
            return null;
        }
        int colon = both.toString().indexOf(':');
        if (colon < 0) {
            throw new IllegalArgumentException(
                    sectionName + ".auth: must be of the form user:password");
        }
        return new Credentials(
                both.toString().substring(0, colon), both.toString().substring(colon + 1));
    }

    /// Returns `user:password`.
    String joined() {
        return user + ":" + password;
    }

    /// Compares these credentials with an `Authorization` header in constant time.
    public boolean match(String header) {
        return MessageDigest.isEqual(
                MemberLogin.header(joined()).getBytes(StandardCharsets.UTF_8),
                header.getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public String toString() {
        return "Credentials[" + user + "]";
    }
}
