package io.tamada.testkit;

import io.tamada.ha.time.SystemTime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Base64;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import javax.crypto.Cipher;
import javax.crypto.SecretKey;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import javax.crypto.spec.PBEParameterSpec;

/// A CA for tests of real servers with TLS. It writes its certificates as PEM files to a directory.
public final class Certificates {

    private static final String CIPHER = "PBEWithHmacSHA256AndAES_256";
    private static final byte[] PBES2 = Der.objectIdentifier("2a864886f70d01050d");

    /// The length of the PKCS#8 header that precedes the RSA key.
    private static final int RSA_HEADER_BYTES = 26;

    /// A new certificate is also valid for a host whose clock is this far behind.
    private static final Duration CLOCK_SKEW = Duration.ofHours(1);

    private final Path folder;
    private final CertificateIssuer issuer;
    private final Map<String, PrivateKey> keys = new ConcurrentHashMap<>();

    private Certificates(Path folder, CertificateIssuer issuer) {
        this.folder = folder;
        this.issuer = issuer;
        keys.put(issuer.name(), issuer.keys().getPrivate());
    }

    /// Creates a CA.
    ///
    /// @param folder a directory for this CA alone; created if missing
    public static Certificates authority(Path folder) throws IOException, InterruptedException {
        CertificateIssuer issuer = new CertificateIssuer("ca", ecKeys());
        Certificates made = new Certificates(Files.createDirectories(folder), issuer);
        try {
            Files.writeString(made.ca(), pem("CERTIFICATE", issuer.root(ago(CLOCK_SKEW))));
        } catch (GeneralSecurityException e) {
            throw new IOException(e);
        }
        return made;
    }

    /// Returns the CA certificate.
    public Path ca() {
        return folder.resolve("ca.crt");
    }

    /// A server or client certificate.
    ///
    /// @param key the unencrypted private key in PKCS#8
    /// @param both the certificate and key in one file
    public record Signed(Path certificate, Path key, Path both) {}

    /// Signs a certificate that is valid now, with an elliptic-curve key.
    ///
    /// @param name common name and file name
    /// @param address the IP address or DNS name it is valid for
    public Signed sign(String name, String address) throws IOException, InterruptedException {
        return signed(name, ecKeys(), CLOCK_SKEW, CertificateIssuer.alternativeName(address));
    }

    /// As [#sign], with an RSA key.
    public Signed signRsa(String name, String address) throws IOException, InterruptedException {
        return signed(
                name,
                generate("RSA", 2048),
                CLOCK_SKEW,
                CertificateIssuer.alternativeName(address));
    }

    /// Signs a certificate that has a common name, but no alternative name.
    public Signed signCommonName(String name) throws IOException, InterruptedException {
        return signed(name, ecKeys(), CLOCK_SKEW, new byte[0]);
    }

    /// Signs a certificate that has already expired.
    public Signed signExpired(String name) throws IOException, InterruptedException {
        return signed(name, ecKeys(), Duration.ofDays(20), new byte[0]);
    }

    private Signed signed(String name, KeyPair pair, Duration age, byte[] extensions)
            throws IOException {
        if (keys.putIfAbsent(name, pair.getPrivate()) != null) {
            throw new IOException("this CA already has a certificate named " + name);
        }
        try {
            String certificate =
                    pem("CERTIFICATE", issuer.issue(name, pair.getPublic(), ago(age), extensions));
            String key = pem("PRIVATE KEY", key(name));
            return new Signed(
                    Files.writeString(folder.resolve(name + ".crt"), certificate),
                    Files.writeString(folder.resolve(name + ".key"), key),
                    Files.writeString(folder.resolve(name + ".pem"), certificate + key));
        } catch (GeneralSecurityException e) {
            throw new IOException(e);
        }
    }

    /// Writes the RSA key of a signed certificate in OpenSSL's traditional format, which predates
    /// PKCS#8.
    public Path oldRsaKey(String name) throws IOException {
        byte[] pkcs8 = key(name);
        return Files.writeString(
                folder.resolve(name + ".rsa.key"),
                pem("RSA PRIVATE KEY", Arrays.copyOfRange(pkcs8, RSA_HEADER_BYTES, pkcs8.length)));
    }

    /// Writes the key of a signed certificate in PKCS#8, encrypted with a password.
    public Path encryptedKey(String name, String password) throws IOException {
        try {
            PBEParameterSpec salted = new PBEParameterSpec(new byte[16], 1000);
            SecretKey secret =
                    SecretKeyFactory.getInstance(CIPHER)
                            .generateSecret(new PBEKeySpec(password.toCharArray()));
            Cipher cipher = Cipher.getInstance(CIPHER);
            cipher.init(Cipher.ENCRYPT_MODE, secret, salted);
            byte[] scheme = Der.sequence(PBES2, cipher.getParameters().getEncoded());
            byte[] encrypted = Der.sequence(scheme, Der.octetString(cipher.doFinal(key(name))));
            return Files.writeString(
                    folder.resolve(name + ".encrypted.key"),
                    pem("ENCRYPTED PRIVATE KEY", encrypted));
        } catch (GeneralSecurityException e) {
            throw new IOException(e);
        }
    }

    private byte[] key(String name) throws IOException {
        PrivateKey key = keys.get(name);
        if (key == null) {
            throw new IOException("this CA has no certificate named " + name);
        }
        return key.getEncoded();
    }

    private static KeyPair ecKeys() throws IOException {
        return generate("EC", 256);
    }

    private static KeyPair generate(String algorithm, int bits) throws IOException {
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance(algorithm);
            generator.initialize(bits);
            return generator.generateKeyPair();
        } catch (GeneralSecurityException e) {
            throw new IOException(e);
        }
    }

    private static Instant ago(Duration age) {
        return new SystemTime().wall().minus(age);
    }

    private static String pem(String label, byte[] bytes) {
        String base64 = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(bytes);
        return "-----BEGIN " + label + "-----\n" + base64 + "\n-----END " + label + "-----\n";
    }
}
