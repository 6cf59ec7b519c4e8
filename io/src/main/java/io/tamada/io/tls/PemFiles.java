package io.tamada.io.tls;

import io.tamada.ha.model.internal.Errors;
import io.tamada.io.host.CertificateScope;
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
import java.security.cert.X509Certificate;
import java.security.interfaces.RSAKey;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Reads certificates and private keys from PEM files in OpenSSL's formats.
public final class PemFiles {

    /// `SEQUENCE { rsaEncryption, NULL }`
    private static final byte[] RSA_ALGORITHM =
            HexFormat.of().parseHex("300d06092a864886f70d0101010500");

    private static final byte[] EC_PUBLIC_KEY_OID = HexFormat.of().parseHex("06072a8648ce3d0201");

    /// The tag of the curve in a SEC 1 key.
    private static final int EC_PARAMETERS = 0xA0;

    private static final List<String> KINDS = List.of("RSA", "EC", "EdDSA", "RSASSA-PSS");

    private PemFiles() {}

    /// Returns all certificates of a file, in file order.
    ///
    /// @throws IOException if there is none or one is invalid; the message gives the file and the
    ///   reason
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
            throw new IOException(file + ": cannot read a certificate: " + Errors.text(e), e);
        }
        if (result.isEmpty()) {
            throw new IOException(file + ": contains no PEM certificate");
        }
        return result;
    }

    /// Returns the first private key of a file.
    ///
    /// @param password null for an unencrypted key
    /// @throws IOException if there is none or it is invalid; the message gives the file and the
    ///   reason
    public static PrivateKey privateKey(Path file, @Nullable String password) throws IOException {
        PemBlock block =
                PemBlock.readAll(file).stream()
                        .filter(found -> found.label().endsWith("PRIVATE KEY"))
                        .findFirst()
                        .orElseThrow(() -> new IOException(file + ": contains no PEM private key"));
        try {
            return key(new PKCS8EncodedKeySpec(pkcs8(block, password)));
        } catch (GeneralSecurityException | IllegalArgumentException e) {
            throw new IOException(file + ": cannot read the private key: " + Errors.text(e), e);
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

    /// Whether a private key matches a certificate.
    public static boolean matchesCertificate(PrivateKey secret, Certificate certificate) {
        PublicKey publicKey = certificate.getPublicKey();
        if (secret instanceof RSAKey mine && publicKey instanceof RSAKey theirs) {
            return mine.getModulus().equals(theirs.getModulus());
        }
        try {
            byte[] sample = {1, 2, 3};
            Signature signature =
                    Signature.getInstance(
                            publicKey.getAlgorithm().equals("EC")
                                    ? "SHA256withECDSA"
                                    : publicKey.getAlgorithm());
            signature.initSign(secret);
            signature.update(sample);
            byte[] made = signature.sign();
            signature.initVerify(publicKey);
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
                // Try the next key type.
            }
        }
        throw new InvalidKeySpecException("unsupported key type; expected one of " + KINDS);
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

    /// Wraps a key in a legacy format in PKCS #8.
    private static byte[] wrapped(byte[] algorithm, byte[] key) {
        byte[] version = Der.encode(Der.INTEGER, new byte[] {0});
        return Der.encode(Der.SEQUENCE, version, algorithm, Der.encode(Der.OCTET_STRING, key));
    }

    /// Reads the first certificate of a PEM file. Returns empty if there is none or the file is
    /// unusable; the code that loads the file reports that error.
    public static Optional<CertificateScope> scope(Path file) {
        try {
            return certificates(file).getFirst() instanceof X509Certificate first
                    ? Optional.of(new CertificateScope(first))
                    : Optional.empty();
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    /// Whether the CA is the issuer of the certificate, and its key has made the signature.
    public static boolean hasSigned(X509Certificate ca, X509Certificate certificate) {
        if (!ca.getSubjectX500Principal().equals(certificate.getIssuerX500Principal())) {
            return false;
        }
        try {
            certificate.verify(ca.getPublicKey());
            return true;
        } catch (GeneralSecurityException _) {
            return false;
        }
    }
}
