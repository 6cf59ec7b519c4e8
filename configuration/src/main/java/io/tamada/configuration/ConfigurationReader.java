package io.tamada.configuration;

import io.tamada.ha.dcs.DcsProviders;
import io.tamada.ha.model.ConfigDocument;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Reads the local configuration at startup and on each reload.
///
/// The environment is captured when the reader is created.
public final class ConfigurationReader {

    private static final Pattern AGENT_ONLY =
            Pattern.compile(
                    "(postgresql|pgbouncer)\\..*|restapi\\.(keyfile|authentication\\.alternate)_.*");

    private final DcsProviders providers;
    private final Catalogue catalogue;
    private final LocalSources sources;
    private final @Nullable Path absentFile;

    /// Creates a reader for a configuration file or directory.
    ///
    /// @param file a file or a directory; null to use only the environment
    public ConfigurationReader(
            @Nullable Path file, Map<String, String> environment, DcsProviders providers) {
        this(file, null, environment, providers);
    }

    /// Creates a reader for settings supplied by the application. The supplier returns the same
    /// tree as a configuration file and is called on each read.
    public static ConfigurationReader of(
            Supplier<Map<String, ?>> settings,
            Map<String, String> environment,
            DcsProviders providers) {
        return new ConfigurationReader(null, settings, environment, providers);
    }

    /// Creates a reader for a file whose values the application's settings override.
    public static ConfigurationReader of(
            Path file,
            Supplier<Map<String, ?>> settings,
            Map<String, String> environment,
            DcsProviders providers) {
        return new ConfigurationReader(file, settings, environment, providers);
    }

    /// Returns a reader in which these values override all sources, also the environment. The
    /// supplier is called on each read.
    public ConfigurationReader overriddenBy(Supplier<ConfigDocument> values) {
        return new ConfigurationReader(this, sources.overriddenBy(values));
    }

    private ConfigurationReader(ConfigurationReader other, LocalSources sources) {
        this.providers = other.providers;
        this.catalogue = other.catalogue;
        this.sources = sources;
        this.absentFile = other.absentFile;
    }

    private ConfigurationReader(
            @Nullable Path file,
            @Nullable Supplier<Map<String, ?>> settings,
            Map<String, String> environment,
            DcsProviders providers) {
        this.providers = providers;
        this.catalogue = LocalConfiguration.catalogueFor(providers);
        this.sources = new LocalSources(file, new Environment(environment, catalogue), settings);
        this.absentFile = file != null && Files.notExists(file) ? file : null;
    }

    /// Reads and validates the configuration. Errors are returned as findings, not thrown.
    ///
    /// As in Patroni, a complete configuration in the environment replaces a file that has never
    /// existed.
    public LocalConfiguration read() {
        if (absentFile != null && Files.notExists(absentFile)) {
            Findings findings = new Findings();
            findings.invalid(
                    SourceLocation.of(absentFile.toString()),
                    "",
                    "no such file or directory; using only the environment");
            LocalConfiguration alone = read(sources.withoutFile(), findings);
            if (!alone.isRefused()) {
                return alone;
            }
        }
        return read(sources, new Findings());
    }

    private LocalConfiguration read(LocalSources from, Findings findings) {
        LocatedDocument given = SecretFiles.read(catalogue, from.read(findings), findings);
        return new LocalConfiguration(given, catalogue, providers, findings);
    }

    /// Returns a configuration that this reader has read, with the names of the secrets' files in
    /// place of their contents.
    public ConfigDocument withoutSecretsFromFiles(LocalConfiguration configuration) {
        boolean absent = absentFile != null && Files.notExists(absentFile);
        LocatedDocument written = (absent ? sources.withoutFile() : sources).read(new Findings());
        return SecretFiles.withFileNames(catalogue, written, configuration.document());
    }

    /// Returns the settings without validation, for tools that use only some of them. Values are
    /// interpreted as the agent interprets them.
    ///
    /// The file of a secret that only the agent uses need not be readable.
    public GivenSettings given() {
        Findings findings = new Findings();
        Findings files = new Findings();
        LocatedDocument given =
                SecretFiles.read(catalogue, sources.strict().given(findings), files);
        files.all().stream()
                .filter(each -> !AGENT_ONLY.matcher(each.path()).matches())
                .forEach(findings::add);
        return interpreted(given, findings);
    }

    /// Like [#given()], but keeps the names of the secrets' files, and does not open them.
    public GivenSettings givenWithoutSecretFiles() {
        Findings findings = new Findings();
        return interpreted(sources.strict().given(findings), findings);
    }

    private GivenSettings interpreted(LocatedDocument written, Findings findings) {
        LocatedDocument given = Interpreter.local(catalogue, written, new Findings());
        return new GivenSettings(given.document(), findings.of(Diagnostic.Severity.REFUSED));
    }

    /// Returns only the settings from the environment, with any errors in them.
    public GivenSettings environment() {
        Findings findings = new Findings();
        LocatedDocument given =
                SecretFiles.read(catalogue, sources.strict().environment(findings), findings);
        return new GivenSettings(given.document(), findings.of(Diagnostic.Severity.REFUSED));
    }

    public Catalogue catalogue() {
        return catalogue;
    }
}
