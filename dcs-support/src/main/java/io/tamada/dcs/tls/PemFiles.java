package io.tamada.dcs.tls;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.security.interfaces.RSAKey;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Certificates and private keys in PEM files, as OpenSSL writes them.
public final class PemFiles {

    /// `SEQUENCE { rsaEncryption, NULL }`
    private static final byte[] RSA_ALGORITHM =
            HexFormat.of().parseHex("300d06092a864886f70d0101010500");

    private static final byte[] EC_PUBLIC_KEY_OID = HexFormat.of().parseHex("06072a8648ce3d0201");

    /// The tag of the curve in a SEC 1 key.
    private static final int EC_PARAMETERS = 0xA0;

    private static final List<String> KINDS = List.of("RSA", "EC", "EdDSA", "RSASSA-PSS");

    private PemFiles() {}

    /// All certificates of a file, in its order.
    ///
    /// @throws IOException when there is none or one can't be read: the file, and why
    public static List<Certificate> certificates(Path file) throws IOException {
        List<Certificate> result = new ArrayList<>();
        try {
            CertificateFactory x509 = CertificateFactory.getInstance("X.509");
            for (PemBlock block : PemBlock.readAll(file)) {
                if (block.label().endsWith("CERTIFICATE")) {
                    result.add(x509.generateCertificate(new ByteArrayInputStream(block.bytes())));
                }
            }
        } catch (GeneralSecurityException | IllegalArgumentException e) {
            throw new IOException(
                    file + ": a certificate in it can't be read: " + e.getMessage(), e);
        }
        if (result.isEmpty()) {
            throw new IOException(file + ": holds no certificate in PEM form");
        }
        return result;
    }

    /// The first private key of a file.
    ///
    /// @param password null for a key that isn't encrypted
    /// @throws IOException when there is none or it can't be read: the file, and why
    public static PrivateKey privateKey(Path file, @Nullable String password) throws IOException {
        PemBlock block =
                PemBlock.readAll(file).stream()
                        .filter(found -> found.label().endsWith("PRIVATE KEY"))
                        .findFirst()
                        .orElseThrow(
                                () -> new IOException(file + ": holds no private key in PEM form"));
        try {
            return key(new PKCS8EncodedKeySpec(pkcs8(block, password)));
        } catch (GeneralSecurityException | IllegalArgumentException e) {
            throw new IOException(file + ": the private key can't be read: " + e.getMessage(), e);
        }
    }

    private static byte[] pkcs8(PemBlock block, @Nullable String password)
            throws GeneralSecurityException {
        String encryption = block.encryption();
        byte[] bytes =
                encryption == null
                        ? block.bytes()
                        : KeyDecryption.traditional(encryption, block.bytes(), required(password));
        return switch (block.label()) {
            case "PRIVATE KEY" -> bytes;
            case "RSA PRIVATE KEY" -> wrapped(RSA_ALGORITHM, bytes);
            case "EC PRIVATE KEY" -> wrapped(curve(bytes), bytes);
            case "ENCRYPTED PRIVATE KEY" -> KeyDecryption.pkcs8(bytes, required(password));
            default -> throw new InvalidKeySpecException(block.label() + " is not supported");
        };
    }

    private static String required(@Nullable String password) throws InvalidKeySpecException {
        if (password == null) {
            throw new InvalidKeySpecException("it is encrypted and no password is configured");
        }
        return password;
    }

    /// Whether a private key is the one that a certificate was made with.
    public static boolean belongTogether(PrivateKey secret, Certificate certificate) {
        PublicKey open = certificate.getPublicKey();
        if (secret instanceof RSAKey mine && open instanceof RSAKey theirs) {
            return mine.getModulus().equals(theirs.getModulus());
        }
        try {
            byte[] sample = {1, 2, 3};
            Signature signature =
                    Signature.getInstance(
                            open.getAlgorithm().equals("EC")
                                    ? "SHA256withECDSA"
                                    : open.getAlgorithm());
            signature.initSign(secret);
            signature.update(sample);
            byte[] made = signature.sign();
            signature.initVerify(open);
            signature.update(sample);
            return signature.verify(made);
        } catch (GeneralSecurityException e) {
            return false;
        }
    }

    private static PrivateKey key(PKCS8EncodedKeySpec spec) throws GeneralSecurityException {
        for (String kind : KINDS) {
            try {
                return KeyFactory.getInstance(kind).generatePrivate(spec);
            } catch (InvalidKeySpecException e) {
                // Another kind of key, perhaps.
            }
        }
        throw new InvalidKeySpecException("it is none of " + KINDS);
    }

    /// The algorithm of an EC key, from the curve's name in its optional part `[0]`.
    private static byte[] curve(byte[] sec1) throws InvalidKeySpecException {
        for (Der part : Der.parse(sec1).children()) {
            if (part.tag() == EC_PARAMETERS && Der.parse(part.content()).tag() == Der.OID) {
                return Der.encode(Der.SEQUENCE, EC_PUBLIC_KEY_OID, part.content());
            }
        }
        throw new InvalidKeySpecException("the key does not name its curve");
    }

    /// PKCS #8 around a key of an older form.
    private static byte[] wrapped(byte[] algorithm, byte[] key) {
        byte[] version = Der.encode(Der.INTEGER, new byte[] {0});
        return Der.encode(Der.SEQUENCE, version, algorithm, Der.encode(Der.OCTET_STRING, key));
    }
}
