package io.tamada.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tamada.io.tls.PemFiles;
import io.tamada.io.tls.TlsManagers;
import io.tamada.testkit.internal.Mutations;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Keys in all forms that OpenSSL has written, with certificates that the JDK's tools made.
class PemFilesTest {

    /// `openssl ecparam -name prime256v1 -genkey`, in the form before PKCS#8.
    private static final String OLD_EC_KEY =
            """
            -----BEGIN EC PARAMETERS-----
            BggqhkjOPQMBBw==
            -----END EC PARAMETERS-----
            -----BEGIN EC PRIVATE KEY-----
            MHcCAQEEIHqAjeWGpSN9dkWwbiuO6SQXuA/W+kgLzLrq5gBckR6moAoGCCqGSM49
            AwEHoUQDQgAEF278DRlTyv/6ykmLx6CN3M+c+kMGdoF1j2RMJGHAFEhjCa3lh1Yt
            epVLMwnS+1oyHI5l3ZffIG3tAGmq+j/h0Q==
            -----END EC PRIVATE KEY-----
            """;

    @TempDir static Path folder;

    private static Certificates authority;
    private static Certificates.Signed rsa;
    private static Certificates.Signed curve;

    @BeforeAll
    static void sign() throws Exception {
        authority = Certificates.authority(folder.resolve("authority"));
        rsa = authority.signRsa("rsa", "127.0.0.1");
        curve = authority.sign("curve", "127.0.0.1");
    }

    @Test
    void a_key_is_the_same_in_every_form() throws IOException {
        PrivateKey key = PemFiles.privateKey(rsa.key(), null);
        assertThat(PemFiles.privateKey(authority.oldRsaKey("rsa"), null)).isEqualTo(key);
        assertThat(PemFiles.privateKey(authority.encryptedKey("rsa", "geheim"), "geheim"))
                .isEqualTo(key);
        assertThat(PemFiles.privateKey(rsa.both(), null)).isEqualTo(key);
        assertThat(PemFiles.privateKey(curve.key(), null).getAlgorithm()).isEqualTo("EC");
        Path old = Files.writeString(folder.resolve("old-curve.key"), OLD_EC_KEY);
        assertThat(PemFiles.privateKey(old, null).getAlgorithm()).isEqualTo("EC");
    }

    @Test
    void a_key_belongs_to_its_own_certificate_alone() throws Exception {
        Path otherKey = authority.sign("other", "127.0.0.1").key();
        assertThat(TlsManagers.keyManager(rsa.certificate(), rsa.key(), null)).isNotNull();
        assertThat(TlsManagers.keyManager(curve.certificate(), curve.key(), null)).isNotNull();
        for (Path wrong : List.of(rsa.key(), otherKey)) {
            assertThatThrownBy(() -> TlsManagers.keyManager(curve.certificate(), wrong, null))
                    .isInstanceOf(IOException.class)
                    .hasMessageContainingAll(wrong.toString(), curve.certificate().toString());
        }
    }

    @Test
    void a_damaged_file_is_rejected_by_name() throws Exception {
        Path oldCurve = Files.writeString(folder.resolve("sample.key"), OLD_EC_KEY);
        for (Path sample :
                List.of(
                        rsa.key(),
                        authority.oldRsaKey("rsa"),
                        oldCurve,
                        authority.encryptedKey("curve", "geheim"))) {
            mutate(sample, file -> PemFiles.privateKey(file, "geheim"));
        }
        mutate(curve.certificate(), PemFiles::certificates);
    }

    private interface PemReader {
        Object read(Path file) throws IOException;
    }

    /// Damages the text, and then the DER inside its last block.
    private static void mutate(Path sample, PemReader reader) throws Exception {
        Path file = folder.resolve("damaged.pem");
        Mutations.Parser parser =
                input -> {
                    Files.deleteIfExists(file);
                    try {
                        assertThat(reader.read(Files.write(file, input))).isNotNull();
                    } catch (IOException e) {
                        assertThat(e).hasMessageStartingWith(file + ": ");
                    }
                };
        Mutations.check(Files.readAllBytes(sample), 60, IOException.class, parser);

        String text = Files.readString(sample);
        int end = text.lastIndexOf("-----END");
        int start = text.indexOf('\n', text.lastIndexOf("-----BEGIN")) + 1;
        Mutations.check(
                Base64.getMimeDecoder().decode(text.substring(start, end)),
                100,
                IOException.class,
                der ->
                        parser.parse(
                                (text.substring(0, start)
                                                + Base64.getEncoder().encodeToString(der)
                                                + text.substring(end))
                                        .getBytes(StandardCharsets.US_ASCII)));
    }

    @Test
    void a_huge_file_is_not_read_to_its_end() throws IOException {
        Path huge = folder.resolve("huge.pem");
        try (RandomAccessFile sparse = new RandomAccessFile(huge.toFile(), "rw")) {
            sparse.setLength(3L << 30);
        }
        assertThatThrownBy(() -> PemFiles.certificates(huge))
                .hasMessageContaining("the limit is 4000000 bytes");
    }

    @Test
    void what_cannot_be_used_is_named() throws IOException {
        assertThatThrownBy(() -> PemFiles.certificates(folder.resolve("none")))
                .isInstanceOf(NoSuchFileException.class);
        assertThatThrownBy(() -> PemFiles.certificates(rsa.key()))
                .hasMessage(rsa.key() + ": contains no PEM certificate");
        assertThatThrownBy(() -> PemFiles.privateKey(rsa.certificate(), null))
                .hasMessage(rsa.certificate() + ": contains no PEM private key");
        Path locked = authority.encryptedKey("curve", "geheim");
        assertThatThrownBy(() -> PemFiles.privateKey(locked, null))
                .hasMessageContainingAll(locked.toString(), "no password");
        assertThatThrownBy(() -> PemFiles.privateKey(locked, "wrong"))
                .isInstanceOf(IOException.class)
                .hasMessageContaining(locked.toString());
        String text = Files.readString(rsa.certificate());
        Path garbled = folder.resolve("garbled.crt");
        Files.writeString(garbled, text.replaceFirst("\n.", "\n"));
        assertThatThrownBy(() -> PemFiles.certificates(garbled))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("garbled.crt");
    }
}
