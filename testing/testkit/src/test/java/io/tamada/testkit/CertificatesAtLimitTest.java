package io.tamada.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.limits.Input;
import io.tamada.io.tls.PemFiles;
import io.tamada.io.tls.RevocationLists;
import io.tamada.io.tls.TlsManagers;
import io.tamada.testkit.internal.AtLimit;
import java.io.ByteArrayOutputStream;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.cert.X509Certificate;
import java.util.Base64;
import java.util.List;
import javax.security.auth.x500.X500Principal;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class CertificatesAtLimitTest {

    private static final byte[] TIME =
            Der.value(0x17, "260101000000Z".getBytes(StandardCharsets.US_ASCII));
    private static final byte[] ALGORITHM = Der.sequence(Der.objectIdentifier("2a8648ce3d040302"));

    @Test
    void works_with_the_launchers_stack_and_heap(@TempDir Path directory) throws Exception {
        Certificates authority = Certificates.authority(directory.resolve("pki"));
        Files.copy(authority.sign("a", "127.0.0.1").certificate(), directory.resolve("a.crt"));

        AtLimit.run(CertificatesAtLimitTest.class, directory);
    }

    public static void main(String[] arguments) throws Exception {
        X509Certificate server =
                (X509Certificate) PemFiles.certificates(Path.of(arguments[0], "a.crt")).getFirst();
        X500Principal issuer = server.getIssuerX500Principal();
        BigInteger serial = server.getSerialNumber();
        Path file = Path.of(arguments[0], "file");

        Files.writeString(file, pem("X509 CRL", list(issuer, 120_000, serial)));
        assertThat(Files.size(file)).isBetween(3_500_000L, (long) Input.BYTES_MAX);
        assertThat(RevocationLists.isRevokedByFile(file, server)).isTrue();
        Files.write(file, list(issuer, 175_000, serial));
        assertThat(RevocationLists.isRevokedByFile(file, server)).isTrue();
        Files.write(file, list(issuer, 1, serial.add(BigInteger.ONE)));
        Files.write(file, list(issuer, 1, serial), StandardOpenOption.APPEND);
        assertThat(RevocationLists.isRevokedByFile(file, server)).isTrue();
        Files.writeString(
                file,
                pem("X509 CRL", list(issuer, 1, serial.add(BigInteger.ONE)))
                        + pem("X509 CRL", list(new X500Principal("CN=other"), 1, serial)));
        assertThat(RevocationLists.isRevokedByFile(file, server)).isFalse();
        AtLimit.check(
                Input.BYTES_MAX,
                "%s",
                List.of("-----BEGIN X509 CRL-----", "MAA=-----END X509 CRL-----", "0", "\0"),
                text -> {
                    Files.writeString(file, text);
                    assertThat(RevocationLists.isRevokedByFile(file, server)).isFalse();
                });

        Files.writeString(file, bundle(server.getEncoded()));
        assertThat(TlsManagers.trustManager(file).getAcceptedIssuers().length).isGreaterThan(1000);
    }

    /// The signatures differ, because the JDK shares equal certificates.
    private static String bundle(byte[] certificate) {
        StringBuilder text = new StringBuilder();
        for (int i = 0; text.length() + 2 * certificate.length < Input.BYTES_MAX; i++) {
            ByteBuffer.wrap(certificate).putInt(certificate.length - Integer.BYTES, i);
            text.append(pem("CERTIFICATE", certificate));
        }
        return text.toString();
    }

    private static byte[] list(X500Principal issuer, int others, BigInteger last) {
        ByteArrayOutputStream entries = new ByteArrayOutputStream();
        for (int i = 0; i <= others; i++) {
            BigInteger serial = i == others ? last : BigInteger.valueOf(100_000L + i);
            entries.writeBytes(Der.sequence(Der.value(0x02, serial.toByteArray()), TIME));
        }
        byte[] version = Der.value(0x02, new byte[] {1});
        byte[] revoked = sequence(entries.toByteArray());
        return sequence(
                sequence(version, ALGORITHM, issuer.getEncoded(), TIME, TIME, revoked),
                ALGORITHM,
                Der.value(0x03, new byte[8]));
    }

    /// Always with a length of three bytes.
    private static byte[] sequence(byte[]... parts) {
        ByteArrayOutputStream content = new ByteArrayOutputStream();
        for (byte[] part : parts) {
            content.writeBytes(part);
        }
        return ByteBuffer.allocate(5 + content.size())
                .put((byte) 0x30)
                .putInt(0x83000000 | content.size())
                .put(content.toByteArray())
                .array();
    }

    private static String pem(String label, byte[] content) {
        return "-----BEGIN %1$s-----\n%2$s\n-----END %1$s-----\n"
                .formatted(label, Base64.getMimeEncoder().encodeToString(content));
    }
}
