package io.tamada.dcs.raft.wire;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/// Encrypts or decrypts the frames in one direction of one connection (AES-256-GCM).
///
/// The frame number is the nonce and is never sent, so a replayed, dropped or reordered frame fails
/// authentication. Not thread-safe.
final class FrameCipher {

    static final int TAG = 16;

    private final int mode;
    private final SecretKeySpec key;
    private final Cipher cipher;
    private long number;

    private FrameCipher(int mode, byte[] key) {
        this.mode = mode;
        this.key = new SecretKeySpec(key, "AES");
        try {
            this.cipher = Cipher.getInstance("AES/GCM/NoPadding");
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("AES-GCM is not available in this Java runtime", e);
        }
    }

    static FrameCipher forEncryption(byte[] key) {
        return new FrameCipher(Cipher.ENCRYPT_MODE, key);
    }

    static FrameCipher forDecryption(byte[] key) {
        return new FrameCipher(Cipher.DECRYPT_MODE, key);
    }

    /// Encrypts or decrypts the next frame.
    ///
    /// @throws IOException if the frame is not the peer's authentic next frame
    byte[] next(byte[] frame) throws IOException {
        byte[] nonce = ByteBuffer.allocate(12).putLong(4, number++).array();
        try {
            cipher.init(mode, key, new GCMParameterSpec(TAG * 8, nonce));
            return cipher.doFinal(frame);
        } catch (GeneralSecurityException e) {
            throw new IOException("frame authentication failed", e);
        }
    }
}
