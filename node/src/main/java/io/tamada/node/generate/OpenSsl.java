package io.tamada.node.generate;

import io.tamada.ha.port.PlatformThreads;
import io.tamada.pg.os.Command;
import io.tamada.pg.os.CommandResult;
import io.tamada.pg.os.CommandRunner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Runs `openssl` in a private temporary directory, which [#close] deletes. Keys are passed only as
/// files, and the host's `openssl.cnf` is not used.
final class OpenSsl implements AutoCloseable {

    private static final SecureRandom RANDOM = new SecureRandom();
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final int VALID_DAYS = 3650;

    /// A new certificate is also valid on a host whose clock is this far behind.
    private static final Duration CLOCK_SKEW = Duration.ofDays(1);

    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("yyyyMMddHHmmss'Z'").withZone(ZoneOffset.UTC);

    /// Before OpenSSL 3.4, only the command `ca` can set the start of the validity.
    private static final String CONFIGURATION =
            """
            [req]
            distinguished_name = names
            [names]
            commonName = supplied
            [ca]
            default_ca = authority
            [authority]
            database = index
            serial = serial
            new_certs_dir = .
            default_md = sha256
            policy = names
            x509_extensions = extensions
            [extensions]
            subjectKeyIdentifier = hash
            """;

    /// A certificate and its private key.
    record Pair(Path certificate, Path key) {
        static Pair in(Path directory, String name) {
            return new Pair(directory.resolve(name + ".crt"), directory.resolve(name + ".key"));
        }
    }

    private final Path directory;
    private final Instant now;

    /// Deletes the keys after Ctrl-C too.
    private final Thread cleaner;

    OpenSsl(Instant now) throws IOException {
        this.directory = Files.createTempDirectory("tamada-certificates").toAbsolutePath();
        this.now = now;
        this.cleaner = PlatformThreads.factory("certificates").newThread(this::deleteAtExit);
        Runtime.getRuntime().addShutdownHook(cleaner);
    }

    static String randomHex(int length) {
        byte[] bytes = new byte[length];
        RANDOM.nextBytes(bytes);
        return HexFormat.of().formatHex(bytes);
    }

    /// Creates an ECDSA P-256 key and its certificate.
    ///
    /// @param name the name of both files, without the extension
    /// @param extensions lines of `x509v3_config`
    /// @param issuer null for a self-signed certificate
    Pair issue(String name, String commonName, String extensions, @Nullable Pair issuer)
            throws IOException, InterruptedException {
        Pair made = Pair.in(directory, name);
        Files.writeString(directory.resolve("config"), CONFIGURATION + extensions);
        Files.writeString(directory.resolve("index"), "");
        Files.writeString(directory.resolve("serial"), "01" + randomHex(15) + "\n");
        run(
                "genpkey -algorithm EC -pkeyopt ec_paramgen_curve:P-256 -pkeyopt ec_param_enc:named_curve",
                List.of("-out", made.key()));
        run(
                "req -new -config config -out request",
                List.of("-key", made.key(), "-subj", "/CN=" + commonName));
        // The empty password makes an encrypted key fail instead of prompting.
        run(
                "ca -batch -notext -config config -in request -passin pass: -days %s -startdate %s"
                        .formatted(VALID_DAYS, TIME.format(now.minus(CLOCK_SKEW))),
                List.of("-out", made.certificate()),
                issuer == null
                        ? List.of("-selfsign", "-keyfile", made.key())
                        : List.of("-cert", issuer.certificate(), "-keyfile", issuer.key()));
        return made;
    }

    /// Runs `openssl`.
    ///
    /// @param words arguments separated by spaces
    /// @param more arguments that may contain spaces
    private void run(String words, List<?>... more) throws IOException, InterruptedException {
        List<String> arguments =
                Stream.concat(
                                Stream.of(words.split(" ", -1)),
                                Stream.of(more).flatMap(List::stream).map(String::valueOf))
                        .toList();
        CommandResult result =
                new CommandRunner()
                        .run(Command.of("openssl").plus(arguments).in(directory), TIMEOUT);
        if (result.exitCode() == CommandResult.NOT_STARTED) {
            throw new IOException(
                    "openssl could not be started; install it, put it on the PATH, or use --no-tls");
        }
        if (!result.succeeded()) {
            throw new IOException(result.problem("openssl " + arguments.getFirst()));
        }
    }

    @Override
    public void close() throws IOException {
        try {
            Runtime.getRuntime().removeShutdownHook(cleaner);
            delete();
        } catch (IllegalStateException _) {
            // The JVM is exiting, and the hook runs.
        }
    }

    private void deleteAtExit() {
        try {
            delete();
        } catch (IOException _) {
            // Only this user can read what is left.
        }
    }

    private void delete() throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            for (Path file : files.toList()) {
                Files.delete(file);
            }
        }
        Files.delete(directory);
    }
}
