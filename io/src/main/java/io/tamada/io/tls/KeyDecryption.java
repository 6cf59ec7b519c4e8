package io.tamada.io.tls;

import io.tamada.ha.model.internal.Errors;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.spec.InvalidKeySpecException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import javax.crypto.BadPaddingException;
import javax.crypto.Cipher;
import javax.crypto.EncryptedPrivateKeyInfo;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.IvParameterSpec;
import javax.crypto.spec.PBEKeySpec;
import javax.crypto.spec.SecretKeySpec;

/// Decrypts private keys that are protected by a password.
///
/// The JDK knows PBES2 only with AES-128 and AES-256, but `openssl req` has long used Triple DES.
final class KeyDecryption {

    /// Limits the CPU time that a corrupt file can consume.
    private static final BigInteger MAX_ITERATIONS = BigInteger.valueOf(5_000_000);

    private static final String PBES2 = "2a864886f70d01050d";
    private static final String PBKDF2 = "2a864886f70d01050c";
    private static final String HMAC_SHA1 = "2a864886f70d0207";
    private static final int SALT_BYTES = 8;

    private static final Map<String, String> DIGESTS =
            Map.ofEntries(
                    Map.entry(HMAC_SHA1, "SHA1"),
                    Map.entry("2a864886f70d0208", "SHA224"),
                    Map.entry("2a864886f70d0209", "SHA256"),
                    Map.entry("2a864886f70d020a", "SHA384"),
                    Map.entry("2a864886f70d020b", "SHA512"),
                    Map.entry("2a864886f70d020c", "SHA512/224"),
                    Map.entry("2a864886f70d020d", "SHA512/256"));

    private static final List<Scheme> SCHEMES =
            List.of(
                    new Scheme("AES-128-CBC", "608648016503040102", "AES", 16),
                    new Scheme("AES-192-CBC", "608648016503040116", "AES", 24),
                    new Scheme("AES-256-CBC", "60864801650304012a", "AES", 32),
                    new Scheme("DES-EDE3-CBC", "2a864886f70d0307", "DESede", 24));

    private KeyDecryption() {}

    private record Scheme(String name, String oid, String algorithm, int keyBytes) {

        static Scheme matching(Predicate<Scheme> wanted) throws InvalidKeySpecException {
            return SCHEMES.stream()
                    .filter(wanted)
                    .findFirst()
                    .orElseThrow(() ->
                            new InvalidKeySpecException(
                                    "unsupported cipher; expected one of "
                                            + SCHEMES.stream().map(Scheme::name).toList()));
        }

        @SuppressWarnings("InsecureCryptoUsage") // the file dictates the cipher
        byte[] decrypt(byte[] key, byte[] iv, byte[] data) throws GeneralSecurityException {
            Cipher cipher = Cipher.getInstance(algorithm + "/CBC/PKCS5Padding");
            cipher.init(
                    Cipher.DECRYPT_MODE,
                    new SecretKeySpec(key, 0, keyBytes, algorithm),
                    new IvParameterSpec(iv));
            try {
                return cipher.doFinal(data);
            } catch (BadPaddingException e) {
                throw new InvalidKeySpecException("wrong password", e);
            }
        }
    }

    /// Decrypts an `ENCRYPTED PRIVATE KEY` block (RFC 8018).
    static byte[] pkcs8(byte[] encoded, String password) throws GeneralSecurityException {
        Der info = Der.parse(encoded);
        Der algorithm = info.child(0, Der.SEQUENCE);
        Der parameters = algorithm.child(1, Der.SEQUENCE);
        if (!algorithm.child(0, Der.OID).hex().equals(PBES2)) {
            var _ = iterations(parameters);
            return pbes1(encoded, password);
        }
        Der encryption = parameters.child(1, Der.SEQUENCE);
        String oid = encryption.child(0, Der.OID).hex();
        Scheme scheme = Scheme.matching(known -> known.oid().equals(oid));
        return scheme.decrypt(
                pbkdf2(parameters.child(0, Der.SEQUENCE), password, scheme.keyBytes()),
                encryption.child(1, Der.OCTET_STRING).content(),
                info.child(1, Der.OCTET_STRING).content());
    }

    private static byte[] pbkdf2(Der function, String password, int keyBytes)
            throws GeneralSecurityException {
        Der parameters = function.child(1, Der.SEQUENCE);
        byte[] salt = parameters.child(0, Der.OCTET_STRING).content();
        Der last = parameters.children().getLast();
        String digest =
                DIGESTS.get(last.tag() == Der.SEQUENCE ? last.child(0, Der.OID).hex() : HMAC_SHA1);
        if (digest == null || !function.child(0, Der.OID).hex().equals(PBKDF2)) {
            throw new InvalidKeySpecException(
                    "unsupported key derivation; expected PBKDF2 with SHA-1 or SHA-2");
        }
        return SecretKeyFactory.getInstance("PBKDF2WithHmac" + digest)
                .generateSecret(
                        new PBEKeySpec(
                                password.toCharArray(), salt, iterations(parameters), keyBytes * 8))
                .getEncoded();
    }

    private static int iterations(Der parameters) throws InvalidKeySpecException {
        BigInteger count = parameters.child(1, Der.INTEGER).unsigned();
        if (count.compareTo(MAX_ITERATIONS) > 0) {
            throw new InvalidKeySpecException(
                    "key derivation requires more than " + MAX_ITERATIONS + " iterations");
        }
        return count.intValue();
    }

    @SuppressWarnings("InsecureCryptoUsage") // the file dictates the cipher
    private static byte[] pbes1(byte[] encoded, String password) throws GeneralSecurityException {
        EncryptedPrivateKeyInfo info;
        try {
            info = new EncryptedPrivateKeyInfo(encoded);
        } catch (IOException e) {
            throw new InvalidKeySpecException("unsupported encryption: " + Errors.text(e), e);
        }
        Cipher cipher = Cipher.getInstance(info.getAlgName());
        cipher.init(
                Cipher.DECRYPT_MODE,
                SecretKeyFactory.getInstance(info.getAlgName())
                        .generateSecret(new PBEKeySpec(password.toCharArray())),
                info.getAlgParameters());
        return info.getKeySpec(cipher).getEncoded();
    }

    /// Decrypts a block in OpenSSL's traditional form.
    ///
    /// @param header the value of `DEK-Info`: the cipher, a comma and the initialization vector
    static byte[] traditional(String header, byte[] data, String password)
            throws GeneralSecurityException {
        int comma = header.indexOf(',');
        String name = header.substring(0, Math.max(0, comma));
        Scheme scheme = Scheme.matching(known -> known.name().equalsIgnoreCase(name));
        byte[] iv = HexFormat.of().parseHex(header.substring(comma + 1));
        // Each part of the key is the MD5 of the previous part, the password and the vector's
        // start.
        MessageDigest md5 = MessageDigest.getInstance("MD5");
        ByteBuffer key = ByteBuffer.allocate(2 * md5.getDigestLength());
        byte[] part = {};
        while (key.hasRemaining()) {
            md5.update(part);
            md5.update(password.getBytes(StandardCharsets.UTF_8));
            part = md5.digest(Arrays.copyOf(iv, SALT_BYTES));
            key.put(part);
        }
        return scheme.decrypt(key.array(), iv, data);
    }
}
