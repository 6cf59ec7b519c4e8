package io.tamada.pg.config.file;

import io.tamada.ha.storage.DurableFiles;
import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.internal.SideFile;
import io.tamada.pg.settings.Parameters;
import io.tamada.pg.settings.RecoverySettings;
import io.tamada.pg.settings.ServerConfig;
import io.tamada.pg.settings.ServerSettings;
import io.tamada.pg.sql.PgVersion;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Writes the configuration files atomically, and only when their content changes.
public final class ConfigFiles {

    public static final String HEADER =
            "# Written by Tamada. Changes made here are lost: edit the configuration of the cluster.";

    /// How long a standby waits before it reconnects to its primary. With PostgreSQL's default of 5
    /// s, a primary that restarts within a second has no replica for five. The setting precedes the
    /// `include` line, so that an administrator can override it.
    private static final String RETRY_INTERVAL = "wal_retrieve_retry_interval";

    private static final Pattern ASSIGNMENT = Pattern.compile("([\\w.]+) = '(.*)'");
    private static final Pattern INCLUDE = Pattern.compile("include '(.*)'");
    private static final Pattern ESCAPED = Pattern.compile("''|\\\\.");

    /// Such as `sslpassword=` in a connection string, or in a command `SECRET_KEY=`, `--password`
    /// or a URL with a password.
    private static final Pattern SECRET =
            Pattern.compile(
                    "(?im)^[^#\\n]*((pass(word|phrase\\w*)?|secret\\w*|token|[_-]key) *= *'*[^'\\s]|--pass\\w* |://[^\\s:/@]*:[^\\s/]+@)");

    /// Debian's `psql` reads the parameters as the user who calls it.
    private static final Set<PosixFilePermission> PUBLIC =
            PosixFilePermissions.fromString("rw-r--r--");

    private final Supplier<ServerSettings> settings;
    private final DataDirectory data;

    /// @param settings returns the current settings
    public ConfigFiles(Supplier<ServerSettings> settings, DataDirectory data) {
        this.settings = settings;
        this.data = data;
    }

    public Path conf() {
        return settings.get().configDir.resolve(settings.get().configBaseName + ".conf");
    }

    /// Whether an agent has managed these files before.
    public boolean areManaged() {
        return Files.exists(baseConf()) || Files.exists(SideFile.DYNAMIC_COPY.of(data.root()));
    }

    private Path baseConf() {
        return settings.get().configDir.resolve(settings.get().configBaseName + ".base.conf");
    }

    public Path hba() {
        return settings.get().configDir.resolve("pg_hba.conf");
    }

    public Path ident() {
        return settings.get().configDir.resolve("pg_ident.conf");
    }

    /// Writes `postgresql.conf`.
    ///
    /// @param recovery the recovery settings to append on PostgreSQL 12 and later; null for none
    /// @return true if the file changed
    public boolean writeConf(
            Parameters parameters, @Nullable RecoverySettings recovery, PgVersion version)
            throws IOException {
        return writeConf(parameters, settings.get().customConf, recovery, version);
    }

    /// @param customConf the file to include; null for the base file
    public boolean writeConf(
            Parameters parameters,
            @Nullable String customConf,
            @Nullable RecoverySettings recovery,
            PgVersion version)
            throws IOException {
        Set<PosixFilePermission> before =
                Files.exists(conf()) ? Files.getPosixFilePermissions(conf()) : PUBLIC;
        keepBase(customConf);
        StringBuilder text = new StringBuilder(HEADER).append('\n');
        String include = customConf != null ? customConf : baseConf().getFileName().toString();
        if (!parameters.values().containsKey(RETRY_INTERVAL)) {
            line(text, RETRY_INTERVAL, "1s");
        }
        text.append("include ").append(quoted(include)).append("\n\n");
        parameters.values().forEach((name, value) -> line(text, name, value));
        if (!parameters.values().containsKey("hba_file")) {
            line(text, "hba_file", hba().toString());
        }
        if (!parameters.values().containsKey("ident_file")) {
            line(text, "ident_file", ident().toString());
        }
        if (recovery != null && version.atLeast(120_000)) {
            text.append("\n# recovery\n");
            recoveryLines(text, recovery, data.hasStandbySignal());
        }
        return write(conf(), text.toString().getBytes(StandardCharsets.UTF_8), before);
    }

    private void recoveryLines(StringBuilder text, RecoverySettings recovery, boolean standby)
            throws IOException {
        Map<String, String> values = new TreeMap<>(recovery.parameters());
        String command = values.getOrDefault(RestoreGate.SETTING, "");
        if (standby && !command.isBlank()) {
            RestoreGate gate = new RestoreGate(data);
            gate.install();
            values.put(RestoreGate.SETTING, gate.wrap(command));
        }
        values.forEach((name, value) -> line(text, name, value));
    }

    public static void line(StringBuilder text, String name, String value) {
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

    static String unquoted(String quoted) {
        return ESCAPED.matcher(quoted)
                .replaceAll(m ->
                        Matcher.quoteReplacement(
                                switch (m.group()) {
                                    case "\\n" -> "\n";
                                    case "\\r" -> "\r";
                                    default -> m.group().substring(1);
                                }));
    }

    /// Returns a value from a file written by Tamada; null if it is not set.
    public @Nullable String written(String name) {
        try {
            List<String> lines = Files.readAllLines(conf());
            return lines.isEmpty() || !lines.getFirst().equals(HEADER) ? null : value(lines, name);
        } catch (IOException e) {
            return null;
        }
    }

    /// Returns a value from the file, even if another agent such as Patroni wrote it.
    public @Nullable String writtenByAnyAgent(String name) {
        try {
            return value(Files.readAllLines(conf()), name);
        } catch (IOException e) {
            return null;
        }
    }

    /// Returns a recovery setting of a running standby before PostgreSQL 12; empty if it is not
    /// set. `recovery.conf` is written and read only at startup, so it shows the effective values.
    public String recoverySetting(String name) {
        try {
            return Objects.requireNonNullElse(
                    value(Files.readAllLines(data.file("recovery.conf")), name), "");
        } catch (IOException e) {
            return "";
        }
    }

    /// Returns a recovery setting as the agent wrote it, on any version; empty if it is not set. A
    /// command is the user's, without the [RestoreGate].
    public String writtenRecoverySetting(String name) {
        return RestoreGate.unwrap(
                data.version().atLeast(120_000)
                        ? Objects.requireNonNullElse(written(name), "")
                        : recoverySetting(name));
    }

    private static @Nullable String value(List<String> lines, String name) {
        String start = name + " = '";
        return lines.stream()
                .filter(line -> line.startsWith(start) && line.endsWith("'"))
                .map(line -> unquoted(line.substring(start.length(), line.length() - 1)))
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

    /// Returns the configuration that an agent has written. An original `postgresql.conf` is not
    /// part of it, because it is kept as the base file.
    public ServerConfig readConfig() {
        Map<String, String> values = new TreeMap<>();
        List<String> own =
                areManaged()
                        ? lines(conf()).stream()
                                .dropWhile(line -> !INCLUDE.matcher(line).matches())
                                .toList()
                        : List.of();
        String included =
                own.isEmpty()
                        ? settings.get().customConf
                        : unquoted(INCLUDE.matcher(own.getFirst()).replaceFirst("$1"));
        own.stream()
                .map(ASSIGNMENT::matcher)
                .filter(Matcher::matches)
                .forEach(m -> values.put(m.group(1), unquoted(m.group(2))));
        values.keySet().removeAll(RecoverySettings.NAMES);
        values.remove("hba_file", hba().toString());
        values.remove("ident_file", ident().toString());
        return new ServerConfig(
                values,
                ownLines(hba()),
                ownLines(ident()),
                baseConf().getFileName().toString().equals(included) ? null : included);
    }

    /// Returns the lines of the file of access rules that the server reads.
    public List<String> activeHba() {
        return lines(hbaInUse());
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

    /// Returns the entries that the server would have with this configuration.
    public List<String> effectiveHba(ServerConfig config) {
        Path file = Path.of(config.parameters().getOrDefault("hba_file", hba().toString()));
        return config.hba() == null || !file.equals(hba())
                ? lines(file)
                : String.join("\n", config.hba()).lines().toList();
    }

    private static @Nullable List<String> ownLines(Path file) {
        List<String> lines = lines(file);
        return lines.isEmpty() || !lines.getFirst().equals(HEADER)
                ? null
                : lines.subList(1, lines.size());
    }

    private static List<String> lines(Path file) {
        try {
            return new String(Files.readAllBytes(file), StandardCharsets.UTF_8).lines().toList();
        } catch (IOException e) {
            return List.of();
        }
    }

    /// Keeps the original configuration file as the base file, which the generated file includes.
    private void keepBase(@Nullable String customConf) throws IOException {
        Files.createDirectories(settings.get().configDir);
        if (customConf != null || Files.exists(baseConf())) {
            return;
        }
        if (Files.exists(conf())) {
            Files.move(conf(), baseConf(), StandardCopyOption.ATOMIC_MOVE);
        } else if (Files.exists(data.file("postgresql.conf"))) {
            Path original = data.file("postgresql.conf");
            write(
                    baseConf(),
                    Files.readAllBytes(original),
                    Files.getPosixFilePermissions(original));
        } else {
            write(baseConf(), "");
        }
    }

    /// Writes `pg_hba.conf` if the agent manages it.
    ///
    /// @return true if the file changed
    public boolean writeHba(@Nullable List<String> lines, Parameters parameters)
            throws IOException {
        return writeList(hba(), "hba_file", lines, parameters);
    }

    /// Writes `pg_ident.conf` if the agent manages it.
    public boolean writeIdent(@Nullable List<String> lines, Parameters parameters)
            throws IOException {
        boolean changed = writeList(ident(), "ident_file", lines, parameters);
        if (!Files.exists(ident())) {
            write(ident(), "");
        }
        return changed;
    }

    private boolean writeList(
            Path file, String parameter, @Nullable List<String> lines, Parameters parameters)
            throws IOException {
        String elsewhere = parameters.values().get(parameter);
        boolean ours =
                elsewhere == null || settings.get().configDir.resolve(elsewhere).equals(file);
        if (lines == null || lines.isEmpty() || !ours) {
            return false;
        }
        return write(file, HEADER + "\n" + String.join("\n", lines) + "\n");
    }

    /// Installs the rules of a new cluster. A file that is already in a separate configuration
    /// directory is the user's, and only `bootstrap.pg_hba` replaces it.
    public void writeInitialRules(List<String> hba, List<String> ident) throws IOException {
        Path inData = data.file("pg_hba.conf");
        if (!hba().equals(inData)
                && Files.exists(hba())
                && settings.get().bootstrap.hba().isEmpty()) {
            return;
        }
        Files.createDirectories(settings.get().configDir);
        write(hba(), String.join("\n", hba) + "\n");
        if (!ident.isEmpty()) {
            write(
                    ident(),
                    Stream.concat(lines(ident()).stream(), ident.stream())
                            .collect(Collectors.joining("\n", "", "\n")));
        }
    }

    /// Appends lines to the file that a bootstrap method has restored.
    public void appendHba(List<String> lines) throws IOException {
        if (lines.isEmpty()) {
            return;
        }
        String before =
                Files.exists(data.file("pg_hba.conf"))
                        ? Files.readString(data.file("pg_hba.conf"))
                        : "";
        write(hba(), before + "\n" + String.join("\n", lines) + "\n");
    }

    /// Creates or removes the signal files (PostgreSQL 12 and later) or `recovery.conf` (earlier
    /// versions).
    public void writeRecoveryMarks(
            @Nullable RecoverySettings recovery, boolean standby, PgVersion version)
            throws IOException {
        if (version.atLeast(120_000)) {
            mark("standby.signal", recovery != null && standby);
            mark("recovery.signal", recovery != null && !standby);
            if (recovery != null) {
                new AutoConf(data).remove(RecoverySettings.NAMES);
            }
            return;
        }
        Path file = data.file("recovery.conf");
        if (recovery == null) {
            Files.deleteIfExists(file);
        } else {
            StringBuilder text = new StringBuilder();
            recoveryLines(text, recovery, standby);
            write(file, text.toString());
        }
    }

    /// Ensures that the next start, by any tool, is as a standby.
    public void markStandby(PgVersion version) throws IOException {
        boolean signal = version.atLeast(120_000);
        if (!data.hasStandbySignal()) {
            DurableFiles.write(
                    data.file(signal ? "standby.signal" : "recovery.conf"),
                    signal ? "" : "standby_mode = 'on'\n",
                    DurableFiles.permissionsIn(data.root()));
        }
    }

    private void mark(String name, boolean present) throws IOException {
        if (!present) {
            if (Files.deleteIfExists(data.file(name))) {
                DurableFiles.sync(data.root());
            }
        } else if (!Files.exists(data.file(name))) {
            DurableFiles.write(data.file(name), "", DurableFiles.permissionsIn(data.root()));
        }
    }

    /// Saves copies of the files in the data directory, so that a clone includes them.
    public void saveBackups() throws IOException {
        for (Map.Entry<Path, Path> e : backups().entrySet()) {
            if (Files.isRegularFile(e.getKey())) {
                write(e.getValue(), Files.readAllBytes(e.getKey()));
            }
        }
        Path base = settings.get().customConf == null ? included(null) : null;
        write(
                SideFile.CONFIGURATION_MODES.of(data.root()),
                SourceFiles.describe(
                        backups().keySet(),
                        // Only the record of a separate directory is kept current.
                        base == null || base.startsWith(data.root())
                                ? List.of()
                                : InheritedConf.emptyDirectories(base)));
    }

    /// Restores the files that a clone or rewind did not copy, and fits the base file to this host.
    public void restoreBackups() throws IOException {
        SourceFiles source = SourceFiles.read(data);
        Set<Path> restored = new HashSet<>();
        for (Map.Entry<Path, Path> e : backups().entrySet()) {
            if (!Files.exists(e.getKey()) && Files.isRegularFile(e.getValue())) {
                Files.createDirectories(settings.get().configDir);
                write(
                        e.getKey(),
                        Files.readAllBytes(e.getValue()),
                        source.mode(e.getKey())
                                .orElse(Files.getPosixFilePermissions(e.getValue())));
                restored.add(e.getKey());
            }
        }
        Path base = settings.get().customConf == null ? included(null) : null;
        if (base != null && (restored.contains(base) || base.startsWith(data.root()))) {
            write(
                    base,
                    new InheritedConf(settings.get().configDir, data.root(), source)
                            .fitted(Files.readAllBytes(base)));
        }
    }

    private Map<Path, Path> backups() {
        Map<Path, Path> result = new TreeMap<>();
        List<Path> files = new ArrayList<>(List.of(conf(), hba(), ident()));
        if (settings.get().customConf == null) {
            files.add(baseConf());
        }
        files.forEach(file ->
                result.put(
                        file,
                        SideFile.CONFIGURATION_COPY.of(
                                data.root(), String.valueOf(file.getFileName()))));
        return result;
    }

    private boolean write(Path file, String text) throws IOException {
        return write(file, text.getBytes(StandardCharsets.UTF_8));
    }

    private boolean write(Path file, byte[] content) throws IOException {
        return write(file, content, PUBLIC);
    }

    /// A new file obeys the umask, except in the data directory, where PostgreSQL's files do not.
    ///
    /// @param limit the mode of the file that it stems from
    private boolean write(Path file, byte[] content, Set<PosixFilePermission> limit)
            throws IOException {
        Set<PosixFilePermission> mode = DurableFiles.within(permissions(file, content), limit);
        return (Files.exists(file) || file.startsWith(data.root()))
                ? DurableFiles.write(file, content, mode)
                : DurableFiles.write(file, content, mode, _ -> {});
    }

    /// Returns the widest mode for a file.
    private Set<PosixFilePermission> permissions(Path file, byte[] content) {
        if (file.startsWith(data.root())) {
            return DurableFiles.permissionsIn(data.root());
        }
        boolean secret =
                file.equals(hba())
                        || file.equals(ident())
                        || SECRET.matcher(new String(content, StandardCharsets.ISO_8859_1)).find();
        return secret ? PosixFilePermissions.fromString("rw-r-----") : PUBLIC;
    }
}
