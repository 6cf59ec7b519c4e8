package io.tamada.pg.config.file;

import io.tamada.io.file.InputReader;
import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.hba.PeerRule;
import io.tamada.pg.internal.PostgresText;
import io.tamada.pg.internal.SideFile;
import io.tamada.pg.settings.RecoverySettings;
import io.tamada.pg.settings.ServerConfig;
import io.tamada.pg.settings.ServerSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Locates and reads the configuration files. [ConfigFileWriter] changes them.
public final class ConfigFiles {

    public static final String HEADER =
            "# Written by Tamada. Changes made here are lost: edit the configuration of the cluster.";

    private final Supplier<ServerSettings> settings;
    private final DataDirectory data;

    /// @param settings returns the current settings
    public ConfigFiles(Supplier<ServerSettings> settings, DataDirectory data) {
        this.settings = settings;
        this.data = data;
    }

    ServerSettings settings() {
        return settings.get();
    }

    DataDirectory data() {
        return data;
    }

    public Path conf() {
        return settings.get().configDir.resolve(settings.get().configBaseName + ".conf");
    }

    /// Whether an agent has managed these files before.
    public boolean areManaged() {
        return Files.exists(baseConf()) || Files.exists(SideFile.DYNAMIC_COPY.of(data.root()));
    }

    Path baseConf() {
        return settings.get().configDir.resolve(settings.get().configBaseName + ".base.conf");
    }

    public Path hba() {
        return settings.get().configDir.resolve("pg_hba.conf");
    }

    public Path ident() {
        return settings.get().configDir.resolve("pg_ident.conf");
    }

    /// PostgreSQL 19 and later read this file.
    public Path hosts() {
        return settings.get().configDir.resolve("pg_hosts.conf");
    }

    /// Whether `postgresql.conf` was written while the [DecodingGate] was closed.
    public boolean includesDecodingGate() {
        return lines(conf()).contains(new DecodingGate(data).includeLine(settings.get().configDir));
    }

    public static void appendSetting(StringBuilder text, String name, String value) {
        text.append(name).append(" = ").append(quoted(value)).append('\n');
    }

    /// Quotes a value. A multi-line value, such as a YAML block, is escaped to fit on one line.
    public static String quoted(String value) {
        return "'"
                + value.replace("\\", "\\\\")
                        .replace("'", "''")
                        .replace("\n", "\\n")
                        .replace("\r", "\\r")
                + "'";
    }

    /// Returns a value from a file written by Tamada; null if it is not set.
    public @Nullable String written(String name) {
        List<String> lines = ownLines(conf());
        return lines == null ? null : value(lines, name);
    }

    /// Returns a value from the file, even if another agent such as Patroni wrote it.
    public @Nullable String writtenByAnyAgent(String name) {
        return value(lines(conf()), name);
    }

    /// Returns a recovery setting of a running standby before PostgreSQL 12; empty if it is not
    /// set. `recovery.conf` is written and read only at startup, so it shows the effective values.
    public String recoverySetting(String name) {
        return Objects.requireNonNullElse(value(lines(data.file("recovery.conf")), name), "");
    }

    /// Returns a recovery setting as the agent wrote it, on any version; empty if it is not set.
    /// For `restore_command`, it returns the user's command without the [RestoreGate] around it.
    public String writtenRecoverySetting(String name) {
        return RestoreGate.unwrap(
                data.version().atLeast(120_000)
                        ? Objects.requireNonNullElse(written(name), "")
                        : recoverySetting(name));
    }

    private static @Nullable String value(List<String> lines, String name) {
        return lines.stream()
                .map(ConfLine::ofAgent)
                .filter(setting -> setting != null && setting.name().equals(name))
                .map(ConfLine::value)
                .findFirst()
                .orElse(null);
    }

    /// Returns the file that `postgresql.conf` includes, or will once it is written; null for none.
    public @Nullable Path included(@Nullable String customConf) {
        if (customConf != null) {
            return settings.get().configDir.resolve(customConf);
        }
        return Stream.of(baseConf(), conf(), data.file("postgresql.conf"))
                .filter(Files::exists)
                .findFirst()
                .orElse(null);
    }

    /// Returns a value from the [#included] file, without the files that it includes in turn; null
    /// if it is not set.
    public @Nullable String inherited(@Nullable String customConf, String name) {
        Path file = included(customConf);
        return file == null || (file.equals(conf()) && areManaged())
                ? null
                : lines(file).stream()
                        .map(ConfLine::of)
                        .filter(setting -> setting != null && setting.is(name))
                        .map(ConfLine::value)
                        .reduce((_, later) -> later)
                        .orElse(null);
    }

    /// Returns the configuration that an agent has written. An original `postgresql.conf` is not
    /// part of it, because it is kept as the base file.
    public ServerConfig readConfig() {
        Map<String, String> values = new TreeMap<>();
        List<String> own =
                areManaged()
                        ? lines(conf()).stream()
                                .dropWhile(line -> !line.matches("(?s)include '.*'"))
                                .toList()
                        : List.of();
        String included =
                own.isEmpty()
                        ? settings.get().customConf
                        : Objects.requireNonNull(ConfLine.of(own.getFirst())).value();
        own.stream()
                .map(ConfLine::ofAgent)
                .filter(Objects::nonNull)
                .forEach(setting -> values.put(setting.name(), setting.value()));
        values.keySet().removeAll(RecoverySettings.NAMES);
        values.remove("hba_file", hba().toString());
        values.remove("ident_file", ident().toString());
        values.remove("hosts_file", hosts().toString());
        List<String> ident = ownLines(ident());
        return new ServerConfig(
                values,
                ownLines(hba()),
                ident == null ? null : PeerRule.withoutAgentMapping(ident),
                ownLines(hosts()),
                baseConf().getFileName().toString().equals(included) ? null : included);
    }

    /// Returns the lines of the `hba_file` that the server reads.
    public List<String> activeHba() {
        return accessLines(hbaInUse());
    }

    public Path hbaInUse() {
        return inUse("hba_file", hba());
    }

    public Path identInUse() {
        return inUse("ident_file", ident());
    }

    private Path inUse(String parameter, Path byDefault) {
        String configured = written(parameter);
        return configured == null ? byDefault : Path.of(configured);
    }

    /// Returns the lines that `pg_hba.conf` would have with this configuration.
    public List<String> effectiveHba(ServerConfig config) {
        Path file = Path.of(config.parameters().getOrDefault("hba_file", hba().toString()));
        return config.hba() == null || !file.equals(hba())
                ? accessLines(file)
                : String.join("\n", config.hba()).lines().toList();
    }

    /// Returns the lines that `pg_hosts.conf` would have with this configuration.
    public List<String> effectiveHosts(ServerConfig config) {
        return config.hosts() == null
                ? accessLines(hosts())
                : String.join("\n", config.hosts()).lines().toList();
    }

    private static @Nullable List<String> ownLines(Path file) {
        List<String> lines = lines(file);
        return lines.isEmpty() || !lines.getFirst().equals(HEADER)
                ? null
                : lines.subList(1, lines.size());
    }

    /// Reads a file of access rules. If the file is too large for the agent, PostgreSQL still reads
    /// it. It is then returned as an `include` line, so that its entries are treated as unknown
    /// rather than absent.
    private static List<String> accessLines(Path file) {
        try {
            return PostgresText.read(file).lines();
        } catch (InputReader.Refused _) {
            return List.of("include " + file);
        } catch (IOException _) {
            return List.of();
        }
    }

    private static List<String> lines(Path file) {
        try {
            return PostgresText.read(file).lines();
        } catch (IOException e) {
            return List.of();
        }
    }
}
