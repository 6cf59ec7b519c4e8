package io.tamada.agent;

import io.tamada.ha.limits.Input;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The parsed command line.
///
/// @param file the configuration, or the directory of the certificates; null to use only the
///   environment
/// @param ignoreListenPort whether to ignore ports that are in use
/// @param print whether to print a valid configuration
/// @param json whether to print JSON instead of text
/// @param dsn the server to generate a configuration from; null to use the libpq variables
/// @param members null for the other tasks
record Options(
        Task task,
        @Nullable Path file,
        boolean ignoreListenPort,
        boolean print,
        boolean json,
        @Nullable String dsn,
        MembersTask.@Nullable Request members) {

    enum Task {
        RUN,
        VALIDATE,
        DOCTOR,
        SAMPLE,
        GENERATE,
        MEMBERS,
        RENEW,
        DESCRIBE,
        VERSION,
        HELP
    }

    static final String HELP =
            """
            Usage: tamada [OPTION]... [CONFIG.yml|DIRECTORY]
                   tamada doctor [--json] [CONFIG.yml|DIRECTORY]
                   tamada --generate-members DIRECTORY [--no-tls] [--scope NAME|--join FILE]
                          [NAME=]ADDRESS...
                   tamada --renew-certificates DIRECTORY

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
              --generate-members        write DIRECTORY/NAME.yml for each host, with new shared
                                        passwords, and exit; overwrites nothing
              --tls                     with --generate-members: require TLS, and write NAME.crt,
                                        NAME.key, ca.crt and ca.key with openssl (default); with
                                        --join, sign with the ca.crt and ca.key in DIRECTORY
                                        (default if the member has TLS)
              --no-tls                  with --generate-members: write no certificates; a new
                                        cluster then has no TLS
              --scope NAME              with --generate-members: the cluster name (default: demo)
              --join FILE               with --generate-members: the hosts join the cluster of the
                                        member that has this configuration
              --renew-certificates      for each NAME.crt in DIRECTORY, write a new certificate
                                        and key into DIRECTORY/renewed, signed with the ca.crt
                                        and ca.key in DIRECTORY, and exit; overwrites nothing
              --describe-settings       print the settings reference in Markdown, and exit
              --version                 print the version, and exit
              --help, -h                print this help, and exit

            Examples:
              tamada --generate-members cluster 10.0.0.1 10.0.0.2 10.0.0.3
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
              6  clean shutdown, but some WAL is not archived yet
            """;

    private static final Map<String, Task> TASKS =
            Map.of(
                    "--help",
                    Task.HELP,
                    "-h",
                    Task.HELP,
                    "--version",
                    Task.VERSION,
                    "--validate-config",
                    Task.VALIDATE,
                    "--generate-sample-config",
                    Task.SAMPLE,
                    "--generate-config",
                    Task.GENERATE,
                    "--generate-members",
                    Task.MEMBERS,
                    "--renew-certificates",
                    Task.RENEW,
                    "--describe-settings",
                    Task.DESCRIBE,
                    "doctor",
                    Task.DOCTOR);

    /// The options that take a value, each with an example for error messages.
    private static final Map<String, String> EXAMPLES =
            Map.of(
                    "--dsn",
                    "'host=10.0.0.1 user=postgres'",
                    "--scope",
                    "demo",
                    "--join",
                    "/etc/tamada/node.yml");

    /// Parses the arguments.
    ///
    /// @throws UsageException if they are invalid
    static Options parse(List<String> arguments) throws UsageException {
        for (int i = 0; i < arguments.size(); i++) {
            if (Input.isGarbled(arguments.get(i))) {
                throw new UsageException("argument " + (i + 1) + ": " + Input.GARBLED);
            }
        }
        Set<Task> tasks = EnumSet.noneOf(Task.class);
        List<String> words = new ArrayList<>();
        Map<String, String> values = new HashMap<>();
        boolean ignorePort = false;
        boolean print = false;
        boolean json = false;
        Boolean tls = null;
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
                case "--tls" -> tls = true;
                case "--no-tls" -> tls = false;
                default -> {
                    String[] option = argument.split("=", 2);
                    if (EXAMPLES.containsKey(option[0])) {
                        values.put(
                                option[0], option.length == 2 ? option[1] : value(option[0], rest));
                        continue;
                    }
                    if (argument.startsWith("-") && argument.length() > 1) {
                        throw new UsageException("unknown option " + argument);
                    }
                    words.add(argument);
                }
            }
        }
        Task task = only(tasks);
        String dsn = values.remove("--dsn");
        if ((task == Task.RUN || task == Task.DOCTOR) && (ignorePort || print)) {
            throw new UsageException("--ignore-listen-port and --print require --validate-config");
        }
        if (dsn != null && task != Task.GENERATE) {
            throw new UsageException("--dsn requires --generate-config");
        }
        if (json && task != Task.DOCTOR) {
            throw new UsageException("--json requires the doctor command");
        }
        if (tasks.contains(Task.MEMBERS)) {
            return new Options(
                    task,
                    null,
                    false,
                    false,
                    false,
                    null,
                    task == Task.MEMBERS ? members(words, values, tls) : null);
        }
        if (!values.isEmpty() || tls != null) {
            throw new UsageException(
                    "--tls, --no-tls, --scope and --join require --generate-members");
        }
        if (task == Task.RENEW && words.size() != 1) {
            throw new UsageException(
                    "--renew-certificates requires one directory, with the CA and the members' certificates");
        }
        if (words.size() > 1) {
            throw new UsageException(
                    "only one configuration can be given; to use several files, put them in a directory");
        }
        return new Options(
                task,
                words.isEmpty() ? null : path(words.getFirst()),
                ignorePort,
                print,
                json,
                dsn,
                null);
    }

    private static MembersTask.Request members(
            List<String> words, Map<String, String> values, @Nullable Boolean tls)
            throws UsageException {
        if (words.size() < 2 || words.getFirst().matches("(\\d+\\.){3}\\d+|[^/]*[=:][^/]*")) {
            throw new UsageException("--generate-members requires a directory, and then the hosts");
        }
        String scope = values.get("--scope");
        String join = values.get("--join");
        if (scope != null && join != null) {
            throw new UsageException("--join takes the scope from its file; remove --scope");
        }
        if (scope != null && !scope.matches("\\w[\\w.-]*")) {
            throw new UsageException("--scope allows letters, digits, '_', '.' and '-'");
        }
        return new MembersTask.Request(
                path(words.getFirst()),
                words.subList(1, words.size()),
                scope,
                join == null ? null : path(join),
                tls);
    }

    private static Task only(Set<Task> tasks) throws UsageException {
        for (Task first : List.of(Task.HELP, Task.VERSION)) {
            if (tasks.contains(first)) {
                return first;
            }
        }
        if (tasks.size() > 1) {
            throw new UsageException(
                    "specify only one of doctor, --validate-config, --generate-sample-config, --generate-config, --generate-members, --renew-certificates and --describe-settings");
        }
        return tasks.isEmpty() ? Task.RUN : tasks.iterator().next();
    }

    private static String value(String option, Iterator<String> rest) throws UsageException {
        if (!rest.hasNext()) {
            throw new UsageException(
                    option + " requires a value, for example: " + EXAMPLES.get(option));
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
