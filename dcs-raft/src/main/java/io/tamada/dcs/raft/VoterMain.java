package io.tamada.dcs.raft;

import io.tamada.configuration.ConfigurationReader;
import io.tamada.configuration.GivenSettings;
import io.tamada.configuration.launch.DnsCache;
import io.tamada.configuration.launch.ProcessName;
import io.tamada.configuration.launch.SystemdJournal;
import io.tamada.dcs.raft.wire.Address;
import io.tamada.ha.dcs.DcsProviders;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.internal.Errors;
import io.tamada.ha.time.SystemTime;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.logging.Level;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// `tamada-raft-voter CONFIG.yml`: runs a voting Raft node without PostgreSQL. With two members and
/// this voter, the group keeps its majority when any one of them fails.
///
/// Reads only the `raft` section of the file. Exits with code 0 on SIGTERM or SIGINT. If it cannot
/// start, it prints one line to standard error and exits with code 1.
public final class VoterMain {

    private static final String USAGE = "usage: tamada-raft-voter CONFIG.yml";

    private static final String HELP =
            USAGE
                    + """


                    Runs a voting node of the embedded Raft DCS without PostgreSQL. With two members and this
                    voter, the cluster keeps its majority when one of them fails. Only the raft section of the
                    configuration file is read.

                    Example:
                      tamada-raft-voter /etc/tamada/voter.yml\
                    """;

    private VoterMain() {}

    @SuppressWarnings("SystemExitOutsideMain")
    public static void main(String[] args) throws InterruptedException {
        ProcessName.setFromLauncher();
        DnsCache.shorten();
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
        SystemdJournal.STDERR.markDefaultLog();
        RecoveringNode node = startNode(args, System.err);
        if (node == null) {
            System.exit(1);
            return;
        }
        // After a signal the JVM would exit with its own code, but a clean shutdown is a success.
        Runtime.getRuntime()
                .addShutdownHook(
                        new Thread(() -> {
                            node.close();
                            Runtime.getRuntime().halt(0);
                        }));
        System.out.println("raft voter " + node.self() + " is running");
        new CountDownLatch(1).await();
    }

    /// Prints any warnings and starts the node. On failure, prints one line to `errors` and returns
    /// null.
    static @Nullable RecoveringNode startNode(String[] args, PrintStream errors) {
        try {
            if (args.length != 1) {
                throw new IllegalArgumentException(USAGE);
            }
            RaftSettings settings = RaftSettings.of(section(Path.of(args[0])));
            Address self = settings.self();
            if (self == null) {
                throw new IllegalArgumentException(
                        "raft.self_addr is missing; set it to the address at which the other members reach this voter");
            }
            if (Stream.of(settings.password(), settings.alternatePassword())
                    .anyMatch(password -> password != null && password.startsWith("#FIXME"))) {
                throw new IllegalArgumentException("raft.password: replace the placeholder #FIXME");
            }
            for (String warning : VoterCheck.warnings(settings)) {
                errors.println(
                        SystemdJournal.STDERR.withPriority(
                                Level.WARNING, "tamada-raft-voter: warning: " + warning));
            }
            return RecoveringNode.open(
                    settings,
                    RaftProvider.network(settings),
                    GroupFormation.Quorum.ALL,
                    "",
                    new SystemTime());
        } catch (IllegalArgumentException e) {
            errors.println(
                    SystemdJournal.STDERR.withPriority(
                            Level.SEVERE,
                            "tamada-raft-voter: " + Errors.text(e).lines().findFirst().orElse("")));
            return null;
        }
    }

    private static ConfigDocument section(Path file) {
        if (Files.isDirectory(file)) {
            throw new IllegalArgumentException(
                    file + " is a directory; specify the file that contains the 'raft' section");
        }
        if (Files.notExists(file)) {
            throw new IllegalArgumentException("configuration file not found: " + file);
        }
        // Use the same reader as the members, so that the password is parsed identically.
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
