package io.tamada.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.dcs.DistributedConfigStore;
import io.tamada.ha.dcs.ReadResult;
import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.SystemTime;
import io.tamada.testkit.internal.Eventually;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The contract for a backend whose server requires client certificates: it reports TLS failures as
/// such, and uses renewed files without being reopened.
public abstract class DcsTlsContract {

    /// For subclasses.
    protected DcsTlsContract() {}

    /// Starts a server on 127.0.0.1 that presents `own` and requires a certificate signed by `ca`.
    protected abstract AutoCloseable startServer(Path folder, Path ca, Certificates.Signed own)
            throws Exception;

    /// Opens a client of that server.
    protected abstract DistributedConfigStore open(Path ca, Path certificate, Path key);

    @Test
    void tls_failures_are_named_and_end_when_the_files_are_renewed(@TempDir Path folder)
            throws Exception {
        Certificates authority = Certificates.authority(folder.resolve("authority"));
        Certificates stranger = Certificates.authority(folder.resolve("stranger"));
        Certificates.Signed own = authority.sign("server", "127.0.0.1");
        Certificates.Signed expired = authority.signExpired("expired");
        Certificates.Signed renewed = authority.signRsa("renewed", "127.0.0.1");
        Path ca = Files.copy(stranger.ca(), folder.resolve("ca.crt"));
        Path certificate = Files.copy(expired.certificate(), folder.resolve("client.crt"));
        Path key = Files.copy(expired.key(), folder.resolve("client.key"));

        try (AutoCloseable _ = startServer(folder.resolve("server"), authority.ca(), own);
                DistributedConfigStore store = open(ca, certificate, key)) {
            awaitProblem(store, "TLS failure: the peer's certificate is not trusted");

            overwrite(ca, authority.ca());
            awaitProblem(store, "TLS failure: the peer rejects our certificate");

            // Only the certificate is renewed so far, and not its key, so the previous pair stays
            // in use.
            overwrite(certificate, renewed.certificate());
            awaitProblem(store, "TLS failure: the peer rejects our certificate");

            overwrite(key, authority.oldRsaKey("renewed"));
            Eventually.await("the DCS is read", () -> read(store) instanceof ReadResult.Seen);
        }
    }

    /// Overwrites a file and keeps its modification time, as `cp -p` from a reproducible image
    /// does.
    private static void overwrite(Path file, Path source) throws IOException {
        FileTime modified = Files.getLastModifiedTime(file);
        Files.write(file, Files.readAllBytes(source));
        Files.setLastModifiedTime(file, modified);
    }

    private static void awaitProblem(DistributedConfigStore store, String expected) {
        Eventually.await(
                "the problem is reported: " + expected,
                () -> {
                    assertThat(read(store))
                            .isInstanceOfSatisfying(
                                    ReadResult.Unknown.class,
                                    unknown -> assertThat(unknown.problem()).contains(expected));
                    return true;
                });
    }

    private static ReadResult read(DistributedConfigStore store) throws InterruptedException {
        return store.read(
                Deadline.after(new SystemTime(), Eventually.scaled(Duration.ofSeconds(2))));
    }
}
