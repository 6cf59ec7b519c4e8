package io.tamada.dcs.raft;

import io.tamada.configuration.ConfigurationReader;
import io.tamada.configuration.GivenSettings;
import io.tamada.dcs.raft.wire.Address;
import io.tamada.ha.dcs.DcsProviders;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.time.SystemTime;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import org.jspecify.annotations.Nullable;

/// `tamada-raft-voter CONFIG.yml`: a node of the group that runs no PostgreSQL, so that two members
/// and it have a majority when one of them is lost.
///
/// Reads the `raft` section of the file and nothing else. Ends with code 0 on SIGTERM or SIGINT,
/// with 1 and one line on standard error when it cannot start.
public final class VoterMain {

    private static final String USAGE = "usage: tamada-raft-voter CONFIG.yml";

    private static final String HELP =
            USAGE
                    + """


                    Votes in the embedded store and runs no PostgreSQL: with it two members have a majority when
                    one of them is lost. Reads the raft section of the file, and nothing else.

                    Example:
                      tamada-raft-voter /etc/tamada/voter.yml\
                    """;

    private VoterMain() {}

    @SuppressWarnings("SystemExitOutsideMain")
    public static void main(String[] args) throws InterruptedException {
        if (args.length == 1 && (args[0].equals("--help") || args[0].equals("-h"))) {
            System.out.println(HELP);
            return;
        }
        if (args.length == 1 && args[0].equals("--version")) {
            String version = VoterMain.class.getPackage().getImplementationVersion();
            System.out.println(
                    "tamada-raft-voter " + (version == null ? "(built from source)" : version));
            return;
        }
        LastingNode node = started(args, System.err);
        if (node == null) {
            System.exit(1);
            return;
        }
        // A signal ends the JVM with its own code; an orderly stop is a success.
        Runtime.getRuntime()
                .addShutdownHook(
                        new Thread(() -> {
                            node.close();
                            Runtime.getRuntime().halt(0);
                        }));
        System.out.println("raft voter " + node.self() + " runs");
        new CountDownLatch(1).await();
    }

    /// The running node; null when it could not be started, and `errors` says why in one line.
    static @Nullable LastingNode started(String[] args, PrintStream errors) {
        try {
            if (args.length != 1) {
                throw new IllegalArgumentException(USAGE);
            }
            RaftSettings settings = RaftSettings.of(section(Path.of(args[0])));
            Address self = settings.self();
            if (self == null) {
                throw new IllegalArgumentException(
                        "raft.self_addr is missing: where the other members reach this voter");
            }
            return LastingNode.open(settings, RaftProvider.network(settings), new SystemTime());
        } catch (IllegalArgumentException e) {
            errors.println(
                    "tamada-raft-voter: "
                            + String.valueOf(e.getMessage()).lines().findFirst().orElse(""));
            return null;
        }
    }

    private static ConfigDocument section(Path file) {
        if (Files.isDirectory(file)) {
            throw new IllegalArgumentException(
                    file + " is a folder; name the file that has the section 'raft'");
        }
        if (Files.notExists(file)) {
            throw new IllegalArgumentException("there is no file " + file);
        }
        // The members' reader, so that a password means the same here.
        GivenSettings given =
                new ConfigurationReader(file, Map.of(), DcsProviders.of(new RaftProvider()))
                        .given();
        if (!given.findings().isEmpty()) {
            throw new IllegalArgumentException(given.findings().getFirst().toString());
        }
        if (!(given.document().at("raft") instanceof Map<?, ?>)) {
            throw new IllegalArgumentException(file + " has no section 'raft'");
        }
        return given.document().section("raft");
    }
}
