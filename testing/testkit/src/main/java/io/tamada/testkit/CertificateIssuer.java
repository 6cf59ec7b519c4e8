package io.tamada.testkit;

import static io.tamada.testkit.Der.objectIdentifier;
import static io.tamada.testkit.Der.octetString;
import static io.tamada.testkit.Der.sequence;
import static io.tamada.testkit.Der.value;
import static java.nio.charset.StandardCharsets.US_ASCII;

import java.math.BigInteger;
import java.net.InetAddress;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.MessageDigest;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.Signature;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Arrays;
import javax.security.auth.x500.X500Principal;

/// Signs X.509 certificates (RFC 5280) that are valid for ten days.
///
/// @param name the CA's common name
/// @param keys the CA's elliptic-curve keys
record CertificateIssuer(String name, KeyPair keys) {

    private static final Duration VALIDITY = Duration.ofDays(10);
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("yyyyMMddHHmmss'Z'").withZone(ZoneOffset.UTC);
    private static final SecureRandom RANDOM = new SecureRandom();

    private static final byte[] VERSION_3 = value(0xa0, value(0x02, new byte[] {2}));
    private static final byte[] TRUE = value(0x01, new byte[] {-1});
    private static final byte[] ECDSA_WITH_SHA256 = sequence(objectIdentifier("2a8648ce3d040302"));
    private static final byte[] SUBJECT_KEY_IDENTIFIER = objectIdentifier("551d0e");
    private static final byte[] SUBJECT_ALTERNATIVE_NAME = objectIdentifier("551d11");
    private static final byte[] BASIC_CONSTRAINTS = objectIdentifier("551d13");
    private static final byte[] AUTHORITY_KEY_IDENTIFIER = objectIdentifier("551d23");

    /// Returns the extension that makes a certificate valid for an IP address or a DNS name.
    static byte[] alternativeName(String address) {
        byte[] name =
                address.matches("[\\d.]+|.*:.*")
                        ? value(0x87, InetAddress.ofLiteral(address).getAddress())
                        : value(0x82, address.getBytes(US_ASCII));
        return extension(SUBJECT_ALTERNATIVE_NAME, sequence(name));
    }

    /// Returns the CA's self-signed certificate.
    byte[] root(Instant from) throws GeneralSecurityException {
        byte[] isCa = sequence(BASIC_CONSTRAINTS, TRUE, octetString(sequence(TRUE)));
        return issue(name, keys.getPublic(), from, isCa);
    }

    /// @param extensions any number of encoded extensions, besides the key identifiers
    byte[] issue(String subject, PublicKey key, Instant from, byte[] extensions)
            throws GeneralSecurityException {
        byte[] subjectKey = extension(SUBJECT_KEY_IDENTIFIER, octetString(identifier(key)));
        byte[] authorityKey =
                extension(
                        AUTHORITY_KEY_IDENTIFIER,
                        sequence(value(0x80, identifier(keys.getPublic()))));
        byte[] content =
                sequence(
                        VERSION_3,
                        value(0x02, new BigInteger(64, RANDOM).setBit(64).toByteArray()),
                        ECDSA_WITH_SHA256,
                        new X500Principal("CN=" + name).getEncoded(),
                        sequence(time(from), time(from.plus(VALIDITY))),
                        new X500Principal("CN=" + subject).getEncoded(),
                        key.getEncoded(),
                        value(0xa3, sequence(subjectKey, authorityKey, extensions)));
        Signature signature = Signature.getInstance("SHA256withECDSA");
        signature.initSign(keys.getPrivate());
        signature.update(content);
        return sequence(content, ECDSA_WITH_SHA256, value(0x03, new byte[1], signature.sign()));
    }

    private static byte[] extension(byte[] type, byte[] content) {
        return sequence(type, octetString(content));
    }

    private static byte[] identifier(PublicKey key) throws GeneralSecurityException {
        return Arrays.copyOf(MessageDigest.getInstance("SHA-256").digest(key.getEncoded()), 20);
    }

    /// A year before 2050 must have two digits (UTCTime), and a later one four (GeneralizedTime).
    private static byte[] time(Instant instant) {
        String text = TIME.format(instant);
        return text.compareTo("2050") < 0
                ? value(0x17, text.substring(2).getBytes(US_ASCII))
                : value(0x18, text.getBytes(US_ASCII));
    }
}
