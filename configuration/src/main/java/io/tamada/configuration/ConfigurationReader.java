package io.tamada.configuration;

import io.tamada.ha.dcs.DcsProviders;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Reads the local configuration, at start and again at each reload.
///
/// The environment is taken as it was when this was made.
public final class ConfigurationReader {

    private final DcsProviders providers;
    private final Catalogue catalogue;
    private final LocalSources sources;
    private final @Nullable Path absentFile;

    /// @param file a file or a directory; null for the environment alone
    public ConfigurationReader(
            @Nullable Path file, Map<String, String> environment, DcsProviders providers) {
        this(file, null, environment, providers);
    }

    /// A reader of settings that a program gives: the same tree as in a file, asked for at each
    /// read.
    public static ConfigurationReader of(
            Supplier<Map<String, ?>> settings,
            Map<String, String> environment,
            DcsProviders providers) {
        return new ConfigurationReader(null, settings, environment, providers);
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

    /// Reads everything anew. Whatever is wrong is among the findings; nothing is thrown for it.
    ///
    /// As in Patroni, a complete configuration in the environment replaces a file that has never
    /// existed.
    public LocalConfiguration read() {
        if (absentFile != null && Files.notExists(absentFile)) {
            Findings findings = new Findings();
            findings.invalid(
                    Place.of(absentFile.toString()),
                    "",
                    "there is no such file or directory; only the environment is used");
            LocalConfiguration alone = read(sources.withoutFile(), findings);
            if (!alone.isRefused()) {
                return alone;
            }
        }
        return read(sources, new Findings());
    }

    private LocalConfiguration read(LocalSources from, Findings findings) {
        return new LocalConfiguration(from.read(findings), catalogue, providers, findings);
    }

    /// What is given, not validated: for tools, which look at some of it only. Values mean what
    /// they mean to the agent.
    public GivenSettings given() {
        Findings findings = new Findings();
        PlacedDocument given =
                Interpreter.local(catalogue, sources.strict().given(findings), new Findings());
        return new GivenSettings(given.document(), findings.of(Finding.Severity.REFUSED));
    }

    /// The settings in the environment alone, with what is wrong with them.
    public GivenSettings environment() {
        Findings findings = new Findings();
        PlacedDocument given = sources.strict().environment(findings);
        return new GivenSettings(given.document(), findings.of(Finding.Severity.REFUSED));
    }

    public Catalogue catalogue() {
        return catalogue;
    }
}
