package io.tamada.agent;

import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The parsed command line.
///
/// @param file the configuration; null to use only the environment
/// @param ignoreListenPort whether to ignore ports that are in use
/// @param print whether to print a valid configuration
/// @param json whether to print JSON instead of text
/// @param dsn the server to generate a configuration from; null to use the libpq variables
record Options(
        Task task,
        @Nullable Path file,
        boolean ignoreListenPort,
        boolean print,
        boolean json,
        @Nullable String dsn) {

    enum Task {
        RUN,
        VALIDATE,
        DOCTOR,
        SAMPLE,
        GENERATE,
        DESCRIBE,
        VERSION,
        HELP
    }

    static final String HELP =
            """
            Usage: tamada [OPTION]... [CONFIG.yml|DIRECTORY]
                   tamada doctor [--json] [CONFIG.yml|DIRECTORY]

            Runs a PostgreSQL server as a member of a high-availability cluster. The members
            elect a primary and fail over automatically.

            The configuration is a YAML file, or a directory whose *.yml and *.yaml files are
            merged in name order. Without this argument, it is read from PATRONI_CONFIGURATION
            (a complete YAML document) or from individual PATRONI_* variables. Variables
            override files, and TAMADA_* variables override their PATRONI_* equivalents.

            Commands:
              doctor                    check the configuration, the host, the DCS and the other
                                        members without changing anything; report each problem
                                        with its consequence and fix

            Options:
              --json                    with doctor: print the findings as a JSON array
              --validate-config         check the configuration, report all errors, and exit
              --ignore-listen-port, -i  with --validate-config: ignore ports that are in use
              --print, -p               with --validate-config: print the configuration if valid
              --generate-sample-config [FILE]
                                        write a sample configuration, and exit
              --generate-config [FILE]  generate a configuration from a running server, and exit
              --dsn DSN                 with --generate-config: the libpq connection string
                                        (default: PGHOST and the other libpq variables)
              --describe-settings       print the settings reference in Markdown, and exit
              --version                 print the version, and exit
              --help, -h                print this help, and exit

            Examples:
              tamada /etc/tamada/node.yml
              tamada --validate-config /etc/tamada/node.yml
              tamada doctor /etc/tamada/node.yml

            Signals:
              SIGTERM, SIGINT  shut down gracefully
              SIGHUP           reload the configuration

            Exit codes:
              0  success or clean shutdown
              1  invalid configuration or failed preflight check
              2  invalid command line
              3  doctor found only warnings
              4  internal error; the agent can be restarted
              5  clean shutdown, but the last log lines could not be written
            """;

    private static final Map<String, Task> TASKS =
            Map.of(
                    "--help", Task.HELP,
                    "-h", Task.HELP,
                    "--version", Task.VERSION,
                    "--validate-config", Task.VALIDATE,
                    "--generate-sample-config", Task.SAMPLE,
                    "--generate-config", Task.GENERATE,
                    "--describe-settings", Task.DESCRIBE,
                    "doctor", Task.DOCTOR);

    /// Parses the arguments.
    ///
    /// @throws UsageException if they are invalid
    static Options parse(List<String> arguments) throws UsageException {
        Set<Task> tasks = EnumSet.noneOf(Task.class);
        Path file = null;
        String dsn = null;
        boolean ignorePort = false;
        boolean print = false;
        boolean json = false;
        Iterator<String> rest = arguments.iterator();
        while (rest.hasNext()) {
            String argument = rest.next();
            Task task = TASKS.get(argument);
            if (task != null) {
                tasks.add(task);
                continue;
            }
            switch (argument) {
                case "--ignore-listen-port", "-i" -> ignorePort = true;
                case "--print", "-p" -> print = true;
                case "--json" -> json = true;
                case "--dsn" -> dsn = value(rest);
                default -> {
                    if (argument.startsWith("--dsn=")) {
                        dsn = argument.substring("--dsn=".length());
                        continue;
                    }
                    if (argument.startsWith("-") && argument.length() > 1) {
                        throw new UsageException("unknown option " + argument);
                    }
                    if (file != null) {
                        throw new UsageException(
                                "only one configuration can be given; to use several files, put them in a directory");
                    }
                    file = path(argument);
                }
            }
        }
        Task task = only(tasks);
        if ((task == Task.RUN || task == Task.DOCTOR) && (ignorePort || print)) {
            throw new UsageException("--ignore-listen-port and --print require --validate-config");
        }
        if (dsn != null && task != Task.GENERATE) {
            throw new UsageException("--dsn requires --generate-config");
        }
        if (json && task != Task.DOCTOR) {
            throw new UsageException("--json requires the doctor command");
        }
        return new Options(task, file, ignorePort, print, json, dsn);
    }

    private static Task only(Set<Task> tasks) throws UsageException {
        for (Task first : List.of(Task.HELP, Task.VERSION)) {
            if (tasks.contains(first)) {
                return first;
            }
        }
        if (tasks.size() > 1) {
            throw new UsageException(
                    "specify only one of doctor, --validate-config, --generate-sample-config, --generate-config and --describe-settings");
        }
        return tasks.isEmpty() ? Task.RUN : tasks.iterator().next();
    }

    private static String value(Iterator<String> rest) throws UsageException {
        if (!rest.hasNext()) {
            throw new UsageException(
                    "--dsn requires a value, for example: 'host=10.0.0.1 user=postgres'");
        }
        return rest.next();
    }

    private static Path path(String argument) throws UsageException {
        try {
            return Path.of(argument);
        } catch (InvalidPathException e) {
            throw new UsageException("'" + argument + "' is not a valid path");
        }
    }

    /// Thrown for an invalid command line.
    static final class UsageException extends Exception {
        private static final long serialVersionUID = 1L;

        UsageException(String message) {
            super(message);
        }
    }
}
