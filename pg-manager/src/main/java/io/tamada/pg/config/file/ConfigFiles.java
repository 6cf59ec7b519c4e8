package io.tamada.pg.config.file;

import io.tamada.ha.limits.Input;
import io.tamada.ha.model.internal.Errors;
import io.tamada.ha.storage.DurableFiles;
import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.hba.PeerRule;
import io.tamada.pg.internal.PostgresText;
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
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Writes the configuration files atomically, and only when their content changes.
public final class ConfigFiles {

    public static final String HEADER =
            "# Written by Tamada. Changes made here are lost: edit the configuration of the cluster.";

    private static final String TEMPORARY = " # temporary login of the agent";

    /// How long a standby waits before it reconnects to its primary. With PostgreSQL's default of 5
    /// s, a primary that restarts within a second has no replica for five. The setting precedes the
    /// `include` line, so that an administrator can override it.
    private static final String RETRY_INTERVAL = "wal_retrieve_retry_interval";

    /// Such as `sslpassword=` in a connection string, or in a command `SECRET_KEY=`, `--password`
    /// or a URL with a password.
    private static final Pattern SECRET =
            Pattern.compile(
                    "(?dim)^[^#\\n]*((pass(word|phrase\\w{0,30})?|secret\\w{0,30}|token|[_-]key) *= *'*[^'\\s]|--pass\\w* |://[^\\s:/@]*:[^\\s/]+@)");

    /// Debian's `psql` reads the parameters as the user who calls it.
    private static final Set<PosixFilePermission> PUBLIC =
            PosixFilePermissions.fromString("rw-r--r--");

    /// For a file that may hold a secret.
    private static final Set<PosixFilePermission> PRIVATE =
            PosixFilePermissions.fromString("rw-r-----");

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

    /// PostgreSQL 19 and later read this file.
    public Path hosts() {
        return settings.get().configDir.resolve("pg_hosts.conf");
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
        if (ServerConfig.hasHostsFile(version) && !parameters.values().containsKey("hosts_file")) {
            line(text, "hosts_file", hosts().toString());
        }
        if (recovery != null && version.atLeast(120_000)) {
            text.append("\n# recovery\n");
            recoveryLines(text, recovery, data.hasStandbySignal());
            DecodingGate gate = new DecodingGate(data);
            if (gate.isClosed()) {
                text.append(gate.inclusion(settings.get().configDir)).append('\n');
            }
        }
        return write(conf(), text.toString().getBytes(StandardCharsets.UTF_8), before);
    }

    /// Whether `postgresql.conf` was written while the [DecodingGate] was closed.
    public boolean includesDecodingGate() {
        return lines(conf()).contains(new DecodingGate(data).inclusion(settings.get().configDir));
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

    /// Returns a recovery setting as the agent wrote it, on any version; empty if it is not set. A
    /// command is the user's, without the [RestoreGate].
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
                ident == null ? null : PeerRule.withoutKept(ident),
                ownLines(hosts()),
                baseConf().getFileName().toString().equals(included) ? null : included);
    }

    /// Returns the lines of the file of access rules that the server reads.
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

    /// Returns the entries that the server would have with this configuration.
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

    /// PostgreSQL reads a file that is too large for the agent, so its entries are unknown, like
    /// those of an included file, and not absent.
    private static List<String> accessLines(Path file) {
        try {
            return PostgresText.read(file).lines();
        } catch (Input.Refused _) {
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
            copy(original, baseConf(), Files.getPosixFilePermissions(original));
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

    /// Writes `pg_ident.conf` if the agent manages it. `pg_hba.conf` must be written first.
    public boolean writeIdent(@Nullable List<String> lines, Parameters parameters)
            throws IOException {
        PeerRule agent = new PeerRule(settings.get().superuser.usernameOrSystemUser());
        List<String> all =
                lines == null || lines.isEmpty() ? null : agent.keptIn(lines, activeHba());
        return writeListOrCreate(ident(), "ident_file", all, parameters);
    }

    /// Writes `pg_hosts.conf` if the agent manages it.
    public boolean writeHosts(@Nullable List<String> lines, Parameters parameters)
            throws IOException {
        return writeListOrCreate(hosts(), "hosts_file", lines, parameters);
    }

    private boolean writeListOrCreate(
            Path file, String parameter, @Nullable List<String> lines, Parameters parameters)
            throws IOException {
        boolean changed = writeList(file, parameter, lines, parameters);
        if (!Files.exists(file)) {
            write(file, "");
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
            append(ident(), ident(), ident);
        }
    }

    /// Appends lines to the file that a bootstrap method has restored.
    public void appendHba(List<String> lines) throws IOException {
        if (!lines.isEmpty()) {
            append(data.file("pg_hba.conf"), hba(), lines);
        }
    }

    private void append(Path from, Path to, List<String> lines) throws IOException {
        PostgresText before = Files.exists(from) ? PostgresText.read(from) : PostgresText.EMPTY;
        try {
            write(to, before.followedBy(PostgresText.of(String.join("\n", lines) + "\n")).bytes());
        } catch (Input.Refused e) {
            throw new IOException("could not append to " + to + ": " + Errors.text(e), e);
        }
    }

    /// Puts a rule before all others, until [#removeTemporaryRule].
    public void writeTemporaryRule(PeerRule rule) throws IOException {
        for (String line : rule.mapping()) {
            prependTemporary(identInUse(), line);
        }
        prependTemporary(hbaInUse(), rule.entry());
    }

    private static void prependTemporary(Path file, String line) throws IOException {
        rewrite(file, PostgresText.of(line + TEMPORARY + "\n").followedBy(PostgresText.read(file)));
    }

    /// Also removes a rule that a killed agent has left.
    public void removeTemporaryRule() throws IOException {
        removeTemporary(hbaInUse());
        removeTemporary(identInUse());
    }

    private static void removeTemporary(Path file) throws IOException {
        if (!Files.isReadable(file)) {
            return;
        }
        try {
            PostgresText text = PostgresText.read(file);
            PostgresText kept = text.edited(line -> line.endsWith(TEMPORARY) ? null : line);
            if (!kept.equals(text)) {
                rewrite(file, kept);
            }
        } catch (Input.Refused _) {
            // No rule is added to such a file.
        }
    }

    /// The file may be the user's, so its mode and any link to it stay.
    private static void rewrite(Path file, PostgresText text) throws IOException {
        DurableFiles.write(file.toRealPath(), text.bytes(), Files.getPosixFilePermissions(file));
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
                copy(e.getKey(), e.getValue(), PUBLIC);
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

    /// PostgreSQL accepts a file of any size, and a copy needs no parsing.
    ///
    /// @param limit the mode of the file that it stems from
    private void copy(Path from, Path to, Set<PosixFilePermission> limit) throws IOException {
        try {
            write(to, PostgresText.read(from).bytes(), limit);
        } catch (Input.Refused _) {
            boolean inData = to.startsWith(data.root());
            Set<PosixFilePermission> mode =
                    DurableFiles.within(
                            inData ? DurableFiles.permissionsIn(data.root()) : PRIVATE, limit);
            DurableFiles.copy(
                    from,
                    to,
                    mode,
                    next -> {
                        if (inData) {
                            Files.setPosixFilePermissions(next, mode);
                        }
                    });
        }
    }

    /// Restores the files that a clone or rewind did not copy, and fits the base file to this host.
    public void restoreBackups() throws IOException {
        SourceFiles source = SourceFiles.read(data);
        Set<Path> restored = new HashSet<>();
        for (Map.Entry<Path, Path> e : backups().entrySet()) {
            if (!Files.exists(e.getKey()) && Files.isRegularFile(e.getValue())) {
                Files.createDirectories(settings.get().configDir);
                copy(
                        e.getValue(),
                        e.getKey(),
                        source.mode(e.getKey())
                                .orElse(Files.getPosixFilePermissions(e.getValue())));
                restored.add(e.getKey());
            }
        }
        Path base = settings.get().customConf == null ? included(null) : null;
        if (base != null && (restored.contains(base) || base.startsWith(data.root()))) {
            InheritedConf inherited =
                    new InheritedConf(settings.get().configDir, data.root(), source);
            write(base, PostgresText.read(base).edited(inherited::fitted).bytes());
        }
    }

    private Map<Path, Path> backups() {
        Map<Path, Path> result = new TreeMap<>();
        List<Path> files = new ArrayList<>(List.of(conf(), hba(), ident(), hosts()));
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
                        || file.equals(hosts())
                        || SECRET.matcher(new String(content, StandardCharsets.ISO_8859_1)).find();
        return secret ? PRIVATE : PUBLIC;
    }
}
