package io.tamada.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.tamada.io.tls.PemFiles;
import io.tamada.io.tls.TlsManagers;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Keys as the real OpenSSL writes them.
@Tag("integration")
class OpenSslKeysTest {

    private static final String PASSWORD = "sesame";

    @TempDir private Path folder;

    @BeforeAll
    static void requireOpenSsl() {
        assumeTrue(
                Arrays.stream(System.getenv("PATH").split(File.pathSeparator))
                        .anyMatch(directory -> Files.isExecutable(Path.of(directory, "openssl"))),
                "openssl is not on the PATH");
    }

    private void openssl(String arguments) throws Exception {
        Path log = folder.resolve("log");
        Process process =
                new ProcessBuilder(("openssl " + arguments).split(" "))
                        .directory(folder.toFile())
                        .redirectErrorStream(true)
                        .redirectOutput(log.toFile())
                        .start();
        assertThat(process.waitFor(1, TimeUnit.MINUTES)).isTrue();
        assertThat(process.exitValue()).as(Files.readString(log)).isZero();
    }

    @ParameterizedTest
    @CsvSource({"127.0.0.1, ip", "::1, ip", "db.example, hostname"})
    void open_ssl_verifies_the_test_certificates(String address, String kind) throws Exception {
        Certificates authority = Certificates.authority(folder);
        authority.sign("ec", address);
        authority.signRsa("rsa", address);
        openssl(
                "verify -check_ss_sig -CAfile ca.crt -verify_%s %s ec.crt rsa.crt"
                        .formatted(kind, address));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "genrsa -traditional -out key 1024",
                "ecparam -genkey -name prime256v1 -out key",
                "ecparam -genkey -name secp521r1 -noout -out key",
                "genpkey -algorithm ed25519 -out key",
                "genpkey -algorithm rsa-pss -pkeyopt rsa_keygen_bits:1024 -out key"
            })
    void a_key_matches_its_certificate(String generate) throws Exception {
        openssl(generate);
        openssl("req -x509 -subj /CN=test -key key -out certificate");
        assertThat(
                        TlsManagers.keyManager(
                                folder.resolve("certificate"), folder.resolve("key"), null))
                .isNotNull();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "pkcs8 -topk8",
                "pkcs8 -topk8 -v2 des3",
                "pkcs8 -topk8 -v2 aes192 -v2prf hmacWithSHA1",
                "pkcs8 -topk8 -v2 aes128 -v2prf hmacWithSHA512",
                "pkcs8 -topk8 -v1 PBE-SHA1-3DES",
                "ec -des3",
                "ec -aes128",
                "ec -aes256"
            })
    void an_encrypted_key_needs_its_password(String encrypt) throws Exception {
        openssl("ecparam -genkey -name prime256v1 -out plain");
        openssl(encrypt + " -in plain -out key -passout pass:" + PASSWORD);
        openssl("req -x509 -subj /CN=test -key plain -out certificate");
        Path key = folder.resolve("key");

        assertThat(TlsManagers.keyManager(folder.resolve("certificate"), key, PASSWORD))
                .isNotNull();
        assertThatIOException()
                .isThrownBy(() -> PemFiles.privateKey(key, null))
                .withMessageContainingAll(key.toString(), "no password");
        assertThatIOException()
                .isThrownBy(() -> PemFiles.privateKey(key, "incorrect"))
                .withMessageContaining(key.toString())
                .withMessageNotContaining("incorrect");
    }
}
