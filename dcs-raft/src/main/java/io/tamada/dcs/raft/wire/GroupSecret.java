package io.tamada.dcs.raft.wire;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Arrays;
import javax.crypto.Mac;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/// The key shared by all nodes of a group, derived from the password.
///
/// Without a password the key is a public constant. The protocol is the same, but provides no
/// protection.
public final class GroupSecret {

    private static final byte[] SALT = "tamada raft group 1".getBytes(StandardCharsets.UTF_8);
    private static final int ROUNDS = 20_000;

    private final byte[] root;

    private GroupSecret(byte[] root) {
        this.root = root;
    }

    public static GroupSecret of(@Nullable String password) {
        if (password == null || password.isEmpty()) {
            return new GroupSecret(Arrays.copyOf(SALT, 32));
        }
        PBEKeySpec spec = new PBEKeySpec(password.toCharArray(), SALT, ROUNDS, 256);
        try {
            return new GroupSecret(
                    SecretKeyFactory.getInstance("PBKDF2WithHmacSHA256")
                            .generateSecret(spec)
                            .getEncoded());
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("PBKDF2 is not available in this Java runtime", e);
        } finally {
            spec.clearPassword();
        }
    }

    /// Derives 32 secret bytes for a purpose, bound to the two nonces of a connection.
    byte[] derive(String purpose, byte[] clientNonce, byte[] serverNonce) {
        try {
            Mac mac = Mac.getInstance("HmacSHA256");
            mac.init(new SecretKeySpec(root, "HmacSHA256"));
            mac.update(purpose.getBytes(StandardCharsets.UTF_8));
            mac.update((byte) 0);
            mac.update(clientNonce);
            return mac.doFinal(serverNonce);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("HMAC is not available in this Java runtime", e);
        }
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof GroupSecret secret && MessageDigest.isEqual(root, secret.root);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(root);
    }

    @Override
    public String toString() {
        return "GroupSecret";
    }
}
