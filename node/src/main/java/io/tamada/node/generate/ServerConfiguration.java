package io.tamada.node.generate;

import static io.tamada.node.generate.Template.PLACEHOLDER;
import static io.tamada.node.generate.Template.map;

import io.tamada.ha.limits.Input;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.internal.Errors;
import io.tamada.io.file.InputReader;
import io.tamada.pg.hba.AccessLine;
import io.tamada.pg.hba.InitialRules;
import io.tamada.pg.internal.PostgresText;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Maps the settings of a running server to the sections of a configuration.
///
/// @param dsn the connection string that was used
/// @param warnings receives a message for each setting that could not be copied unchanged
record ServerConfiguration(
        RunningServer server, Dsn dsn, OwnAddress own, Consumer<String> warnings) {

    /// Parameters that are specific to one host.
    private static final Set<String> LOCAL =
            Set.of(
                    "archive_command",
                    "restore_command",
                    "archive_cleanup_command",
                    "recovery_end_command",
                    "ssl_passphrase_command");

    /// Parameters that have dedicated settings.
    private static final Set<String> DEDICATED =
            Set.of(
                    "data_checksums",
                    "listen_addresses",
                    "port",
                    "cluster_name",
                    "data_directory",
                    "config_file",
                    "hba_file",
                    "ident_file",
                    "hosts_file");

    private static final List<String> CONNECTION_OPTIONS =
            List.of("username", "password", "sslmode", "sslcert", "sslkey", "sslrootcert");

    ConfigDocument document() {
        Map<String, @Nullable Object> root = Template.head(own, value("cluster_name"));
        Map<String, @Nullable Object> shared = new TreeMap<>();
        Map<String, @Nullable Object> local = new TreeMap<>();
        server.parameters()
                .forEach((name, value) -> {
                    // Do not copy PostgreSQL's default of 0, so that the cluster's default for
                    // retaining WAL applies.
                    boolean nothingKept = name.startsWith("wal_keep_") && value.equals("0");
                    if (!DEDICATED.contains(name) && !nothingKept) {
                        (LOCAL.contains(name) ? local : shared).put(name, value);
                    }
                });
        root.put("bootstrap", map("dcs", Template.dynamic(shared, isRewindable())));
        root.put("postgresql", postgresql(local));
        root.put("tags", Template.tags());
        return ConfigDocument.of(root);
    }

    private Map<String, @Nullable Object> postgresql(Map<String, @Nullable Object> parameters) {
        Map<String, @Nullable Object> section = new LinkedHashMap<>();
        Path data = Path.of(value("data_directory"));
        Path file = Path.of(value("config_file"));
        Path directory = file.toAbsolutePath().getParent();
        section.put("data_dir", data.toString());
        if (directory != null && !directory.equals(data)) {
            section.put("config_dir", directory.toString());
        }
        String base = String.valueOf(file.getFileName()).replaceAll("\\.conf$", "");
        if (!base.equals("postgresql")) {
            section.put("config_base_name", base);
        }
        section.put("bin_dir", server.programs() == null ? "" : server.programs().toString());
        String listen = value("listen_addresses");
        section.put("listen", (listen.isBlank() ? "localhost" : listen) + ":" + value("port"));
        section.put("connect_address", own.ip() + ":" + value("port"));
        section.put("authentication", authentication());
        for (String kind : List.of("hba", "ident", "hosts")) {
            if (!server.parameters().containsKey(kind + "_file")) {
                // PostgreSQL has pg_hosts.conf from version 19 on.
                continue;
            }
            Path rules = Path.of(value(kind + "_file"));
            if (directory != null && rules.equals(directory.resolve("pg_" + kind + ".conf"))) {
                List<String> lines = entries(rules, kind);
                if (!lines.isEmpty()) {
                    section.put("pg_" + kind, lines);
                }
            } else {
                parameters.put(kind + "_file", rules.toString());
            }
        }
        if (!parameters.isEmpty()) {
            section.put("parameters", parameters);
        }
        return section;
    }

    private Map<String, @Nullable Object> authentication() {
        Map<String, @Nullable Object> superuser = new LinkedHashMap<>();
        for (String option : CONNECTION_OPTIONS) {
            String value = dsn.get(option.equals("username") ? "user" : option);
            if (value != null) {
                superuser.put(option, value);
            }
        }
        List<String> users = server.replicationUsers();
        return map(
                "superuser",
                superuser,
                "replication",
                map(
                        "username",
                        users.size() == 1 ? users.getFirst() : PLACEHOLDER,
                        "password",
                        PLACEHOLDER));
    }

    /// Returns all entries of a file, or none if any cannot be copied. A partial list would lose
    /// entries, because the agent replaces the file with the setting. Without the setting, the
    /// agent leaves the file unchanged.
    private List<String> entries(Path file, String kind) {
        String problem;
        try {
            List<String> lines = PostgresText.read(file).lines();
            List<AccessLine> entries = AccessLine.in(lines, server.version() >= 140_000);
            if (entries.stream().map(AccessLine::code).noneMatch(Input::isGarbled)) {
                List<String> copies = entries.stream().map(ServerConfiguration::line).toList();
                return kind.equals("hba") ? marked(copies, lines) : copies;
            }
            problem = "an entry of " + file + " is not valid UTF-8";
        } catch (InputReader.Refused e) {
            problem = Errors.text(e);
        } catch (IOException _) {
            problem = file + " cannot be read";
        }
        warnings.accept(
                "postgresql.pg_%s is left out, because %s; the agent will use the file as it is"
                        .formatted(kind, problem));
        return List.of();
    }

    private static String line(AccessLine entry) {
        return (Input.isGarbled(entry.comment()) ? new AccessLine(entry.code(), "") : entry)
                .compact();
    }

    private List<String> marked(List<String> hba, List<String> file) {
        List<String> marked = InitialRules.markCopiedFromInitdb(hba, file);
        if (!marked.equals(hba)) {
            warnings.accept(
                    "postgresql.pg_hba: the rules marked '# from initdb' let every user of this host log in as any role; replace them");
        }
        return marked;
    }

    private boolean isRewindable() {
        return value("wal_log_hints").equals("on") || value("data_checksums").equals("on");
    }

    private String value(String parameter) {
        return server.parameters().getOrDefault(parameter, "");
    }
}
