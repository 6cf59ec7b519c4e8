package io.tamada.pg.config.file;

import io.tamada.ha.model.internal.Errors;
import io.tamada.io.file.DurableFiles;
import io.tamada.io.file.InputReader;
import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.hba.PeerRule;
import io.tamada.pg.internal.PostgresText;
import io.tamada.pg.internal.SideFile;
import io.tamada.pg.settings.Parameters;
import io.tamada.pg.settings.RecoverySettings;
import io.tamada.pg.settings.ServerConfig;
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
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Writes the configuration files atomically, and only when their content changes.
public final class ConfigFileWriter {

    private static final String TEMPORARY = " # temporary login of the agent";

    /// How long a standby waits before it reconnects to its primary. With PostgreSQL's default of 5
    /// s, a primary that restarts within a second has no replica for five. The setting precedes the
    /// `include` line, so that an administrator can override it.
    private static final String RETRY_INTERVAL = "wal_retrieve_retry_interval";

    /// Matches text that may be a secret: `sslpassword=` in a connection string, or `SECRET_KEY=`,
    /// `--password` or a URL with a password in a command.
    private static final Pattern SECRET =
            Pattern.compile(
                    "(?dim)^[^#\\n]*((pass(word|phrase\\w{0,30})?|secret\\w{0,30}|token|[_-]key) *= *'*[^'\\s]|--pass\\w* |://[^\\s:/@]*:[^\\s/]+@)");

    /// The mode of a file without secrets. It is world-readable, because Debian's `psql` wrapper
    /// reads the parameters as the calling user.
    private static final Set<PosixFilePermission> PUBLIC =
            PosixFilePermissions.fromString("rw-r--r--");

    /// The mode of a file that may hold a secret.
    private static final Set<PosixFilePermission> PRIVATE =
            PosixFilePermissions.fromString("rw-r-----");

    private final ConfigFiles files;
    private final DataDirectory data;

    public ConfigFileWriter(ConfigFiles files) {
        this.files = files;
        data = files.data();
    }

    /// Writes `postgresql.conf`.
    ///
    /// @param recovery the recovery settings to append on PostgreSQL 12 and later; null for none
    /// @return true if the file changed
    public boolean writeConf(
            Parameters parameters, @Nullable RecoverySettings recovery, PgVersion version)
            throws IOException {
        return writeConf(parameters, files.settings().customConf, recovery, version);
    }

    /// @param customConf the file to include; null for the base file
    public boolean writeConf(
            Parameters parameters,
            @Nullable String customConf,
            @Nullable RecoverySettings recovery,
            PgVersion version)
            throws IOException {
        Set<PosixFilePermission> before =
                Files.exists(files.conf()) ? Files.getPosixFilePermissions(files.conf()) : PUBLIC;
        preserveBaseFile(customConf);
        StringBuilder text = new StringBuilder(ConfigFiles.HEADER).append('\n');
        String include =
                customConf != null ? customConf : files.baseConf().getFileName().toString();
        if (!parameters.values().containsKey(RETRY_INTERVAL)) {
            ConfigFiles.appendSetting(text, RETRY_INTERVAL, "1s");
        }
        text.append("include ").append(ConfigFiles.quoted(include)).append("\n\n");
        parameters.values().forEach((name, value) -> ConfigFiles.appendSetting(text, name, value));
        if (!parameters.values().containsKey("hba_file")) {
            ConfigFiles.appendSetting(text, "hba_file", files.hba().toString());
        }
        if (!parameters.values().containsKey("ident_file")) {
            ConfigFiles.appendSetting(text, "ident_file", files.ident().toString());
        }
        if (ServerConfig.hasHostsFile(version) && !parameters.values().containsKey("hosts_file")) {
            ConfigFiles.appendSetting(text, "hosts_file", files.hosts().toString());
        }
        if (recovery != null && version.atLeast(120_000)) {
            text.append("\n# recovery\n");
            recoveryLines(text, recovery, data.hasStandbySignal());
            DecodingGate gate = new DecodingGate(data);
            if (gate.isBlocking()) {
                text.append(gate.includeLine(files.settings().configDir)).append('\n');
            }
        }
        return write(files.conf(), text.toString().getBytes(StandardCharsets.UTF_8), before);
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
        values.forEach((name, value) -> ConfigFiles.appendSetting(text, name, value));
    }

    /// Keeps the original configuration file as the base file, which the generated file includes.
    private void preserveBaseFile(@Nullable String customConf) throws IOException {
        Files.createDirectories(files.settings().configDir);
        if (customConf != null || Files.exists(files.baseConf())) {
            return;
        }
        if (Files.exists(files.conf())) {
            Files.move(files.conf(), files.baseConf(), StandardCopyOption.ATOMIC_MOVE);
        } else if (Files.exists(data.file("postgresql.conf"))) {
            Path original = data.file("postgresql.conf");
            copy(original, files.baseConf(), Files.getPosixFilePermissions(original));
        } else {
            write(files.baseConf(), "");
        }
    }

    /// Writes `pg_hba.conf` if the agent manages it.
    ///
    /// @return true if the file changed
    public boolean writeHba(@Nullable List<String> lines, Parameters parameters)
            throws IOException {
        return writeList(files.hba(), "hba_file", lines, parameters);
    }

    /// Writes `pg_ident.conf` if the agent manages it. `pg_hba.conf` must be written first.
    public boolean writeIdent(@Nullable List<String> lines, Parameters parameters)
            throws IOException {
        PeerRule agent = new PeerRule(files.settings().superuser.usernameOrSystemUser());
        List<String> all =
                lines == null || lines.isEmpty()
                        ? null
                        : agent.withAgentMapping(lines, files.activeHba());
        return writeListOrCreate(files.ident(), "ident_file", all, parameters);
    }

    /// Writes `pg_hosts.conf` if the agent manages it.
    public boolean writeHosts(@Nullable List<String> lines, Parameters parameters)
            throws IOException {
        return writeListOrCreate(files.hosts(), "hosts_file", lines, parameters);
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
                elsewhere == null || files.settings().configDir.resolve(elsewhere).equals(file);
        if (lines == null || lines.isEmpty() || !ours) {
            return false;
        }
        return write(file, ConfigFiles.HEADER + "\n" + String.join("\n", lines) + "\n");
    }

    /// Installs the rules of a new cluster. A file that is already in a separate configuration
    /// directory is the user's, and only `bootstrap.pg_hba` replaces it.
    public void writeInitialRules(List<String> hba, List<String> ident) throws IOException {
        Path inData = data.file("pg_hba.conf");
        if (!files.hba().equals(inData)
                && Files.exists(files.hba())
                && files.settings().bootstrap.hba().isEmpty()) {
            return;
        }
        Files.createDirectories(files.settings().configDir);
        write(files.hba(), String.join("\n", hba) + "\n");
        if (!ident.isEmpty()) {
            append(files.ident(), files.ident(), ident);
        }
    }

    /// Appends lines to the file that a bootstrap method has restored.
    public void appendHba(List<String> lines) throws IOException {
        if (!lines.isEmpty()) {
            append(data.file("pg_hba.conf"), files.hba(), lines);
        }
    }

    private void append(Path from, Path to, List<String> lines) throws IOException {
        PostgresText before = Files.exists(from) ? PostgresText.read(from) : PostgresText.EMPTY;
        try {
            write(to, before.followedBy(PostgresText.of(String.join("\n", lines) + "\n")).bytes());
        } catch (InputReader.Refused e) {
            throw new IOException("could not append to " + to + ": " + Errors.text(e), e);
        }
    }

    /// Adds a rule at the top of `pg_hba.conf`, and its mapping to `pg_ident.conf`, until
    /// [#removeTemporaryRule] is called.
    public void writeTemporaryRule(PeerRule rule) throws IOException {
        for (String line : rule.mapping()) {
            prependTemporary(files.identInUse(), line);
        }
        prependTemporary(files.hbaInUse(), rule.entry());
    }

    private static void prependTemporary(Path file, String line) throws IOException {
        rewrite(file, PostgresText.of(line + TEMPORARY + "\n").followedBy(PostgresText.read(file)));
    }

    /// Removes the temporary rule, including one that a killed agent has left.
    public void removeTemporaryRule() throws IOException {
        removeTemporary(files.hbaInUse());
        removeTemporary(files.identInUse());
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
        } catch (InputReader.Refused _) {
            // No rule is added to such a file.
        }
    }

    /// Replaces a file's content. The file may be the user's, so its mode and any symbolic link to
    /// it are preserved.
    private static void rewrite(Path file, PostgresText text) throws IOException {
        DurableFiles.write(file.toRealPath(), text.bytes(), Files.getPosixFilePermissions(file));
    }

    /// Creates or removes the signal files (PostgreSQL 12 and later) or `recovery.conf` (earlier
    /// versions).
    public void writeRecoveryMarks(
            @Nullable RecoverySettings recovery, boolean standby, PgVersion version)
            throws IOException {
        if (version.atLeast(120_000)) {
            setSignalFile("standby.signal", recovery != null && standby);
            setSignalFile("recovery.signal", recovery != null && !standby);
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

    private void setSignalFile(String name, boolean present) throws IOException {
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
        Path base = files.settings().customConf == null ? files.included(null) : null;
        write(
                SideFile.CONFIGURATION_MODES.of(data.root()),
                SourceFiles.describe(
                        backups().keySet(),
                        // Empty include directories are recorded only for a separate configuration
                        // directory, because only that record is kept current.
                        base == null || base.startsWith(data.root())
                                ? List.of()
                                : InheritedConf.emptyDirectories(base)));
    }

    /// Copies a file, even one that is too large for the agent to parse, because PostgreSQL accepts
    /// any size.
    ///
    /// @param limit the widest mode allowed, which is that of the original file
    private void copy(Path from, Path to, Set<PosixFilePermission> limit) throws IOException {
        try {
            write(to, PostgresText.read(from).bytes(), limit);
        } catch (InputReader.Refused _) {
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

    /// Restores the files that a clone or rewind did not copy, and adapts the base file to this
    /// host.
    public void restoreBackups() throws IOException {
        SourceFiles source = SourceFiles.read(data);
        Set<Path> restored = new HashSet<>();
        for (Map.Entry<Path, Path> e : backups().entrySet()) {
            if (!Files.exists(e.getKey()) && Files.isRegularFile(e.getValue())) {
                Files.createDirectories(files.settings().configDir);
                copy(
                        e.getValue(),
                        e.getKey(),
                        source.mode(e.getKey())
                                .orElse(Files.getPosixFilePermissions(e.getValue())));
                restored.add(e.getKey());
            }
        }
        Path base = files.settings().customConf == null ? files.included(null) : null;
        if (base != null && (restored.contains(base) || base.startsWith(data.root()))) {
            InheritedConf inherited =
                    new InheritedConf(files.settings().configDir, data.root(), source);
            write(base, PostgresText.read(base).edited(inherited::adapt).bytes());
        }
    }

    private Map<Path, Path> backups() {
        Map<Path, Path> result = new TreeMap<>();
        List<Path> originals =
                new ArrayList<>(List.of(files.conf(), files.hba(), files.ident(), files.hosts()));
        if (files.settings().customConf == null) {
            originals.add(files.baseConf());
        }
        originals.forEach(file ->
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

    /// Writes a file. The umask applies to a new file, except in the data directory, where
    /// PostgreSQL ignores it too.
    ///
    /// @param limit the widest mode allowed, which is that of the original file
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
                file.equals(files.hba())
                        || file.equals(files.ident())
                        || file.equals(files.hosts())
                        || SECRET.matcher(new String(content, StandardCharsets.ISO_8859_1)).find();
        return secret ? PRIVATE : PUBLIC;
    }
}
