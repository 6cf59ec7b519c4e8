package io.tamada.configuration;

import io.tamada.ha.limits.Input;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.internal.Errors;
import io.tamada.ha.model.internal.SettingValues;
import io.tamada.io.file.InputReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The sources of the local configuration: a file, a directory of files, or the environment. Can be
/// read repeatedly.
final class LocalSources {

    private final @Nullable Path file;
    private final Environment environment;
    private final @Nullable Supplier<Map<String, ?>> settings;
    private final Supplier<ConfigDocument> overrides;

    /// @param file a file or a directory; null to use only the environment
    LocalSources(@Nullable Path file, Environment environment) {
        this(file, environment, null);
    }

    /// @param settings settings supplied by the application, which override the file
    LocalSources(
            @Nullable Path file,
            Environment environment,
            @Nullable Supplier<Map<String, ?>> settings) {
        this(file, environment, settings, () -> ConfigDocument.EMPTY);
    }

    private LocalSources(
            @Nullable Path file,
            Environment environment,
            @Nullable Supplier<Map<String, ?>> settings,
            Supplier<ConfigDocument> overrides) {
        this.overrides = overrides;
        this.settings = settings;
        this.file = file;
        this.environment = environment;
    }

    /// Returns the strict variant used by tools; see [Environment#strict()].
    LocalSources strict() {
        return new LocalSources(file, environment.strict(), settings, overrides);
    }

    /// Returns a variant in which these values override all sources.
    LocalSources overriddenBy(Supplier<ConfigDocument> values) {
        return new LocalSources(file, environment, settings, values);
    }

    /// Returns a variant that does not read the file.
    LocalSources withoutFile() {
        return new LocalSources(null, environment, settings, overrides);
    }

    /// Reads the files and overrides them with the environment. An empty configuration is an error.
    LocatedDocument read(Findings findings) {
        LocatedDocument given = given(findings);
        if (given.document().root().isEmpty() && !findings.isRefused()) {
            findings.refuse(given.source(), "", emptyMessage());
        }
        return given;
    }

    /// Like [#read], but allows an empty configuration.
    LocatedDocument given(Findings findings) {
        LocatedDocument written =
                LegacyLayout.toCurrentLayout(asWritten(findings), environment.dcsSections());
        return overridden(written, overrides.get().root(), findings);
    }

    /// Overrides a document with the application's values. A secret, such as `password`, also
    /// replaces the setting for its file, `password_file`, and the reverse.
    private static LocatedDocument overridden(
            LocatedDocument base, Map<String, ?> values, Findings findings) {
        if (values.isEmpty()) {
            return base;
        }
        LocatedDocument patch = fromCode(values, findings);
        ConfigDocument rest =
                ConfigDocument.of(
                        withoutOtherForms(base.document().root(), patch.document().root()));
        return new LocatedDocument(base.source(), rest, base.locations()).patched(patch);
    }

    private static Map<String, @Nullable Object> withoutOtherForms(
            Map<?, ?> base, Map<?, ?> patch) {
        Map<String, @Nullable Object> rest = new LinkedHashMap<>();
        base.forEach((key, value) -> {
            String name = key.toString();
            String other =
                    name.endsWith("_file") ? name.replaceFirst("_file$", "") : name + "_file";
            if (!patch.containsKey(other)) {
                // In PostgreSQL's parameters, a name that ends in _file is a separate parameter.
                boolean nested = !name.equals("parameters");
                rest.put(
                        name,
                        nested
                                        && value instanceof Map<?, ?> section
                                        && patch.get(name) instanceof Map<?, ?> part
                                ? withoutOtherForms(section, part)
                                : value);
            }
        });
        return rest;
    }

    private LocatedDocument asWritten(Findings findings) {
        if (file != null || settings != null) {
            Map<String, ?> values = settings == null ? Map.of() : settings.get();
            LocatedDocument own =
                    file != null
                            ? overridden(files(file, findings), values, findings)
                            : fromCode(values, findings);
            LocatedDocument over = environment.settings(own.document(), findings);
            return over.document().root().isEmpty() ? own : own.patched(over);
        }
        Optional<Map.Entry<String, String>> document = environment.document();
        if (document.isPresent()) {
            environment.warnAboutUnknown(findings);
        }
        if (document.isPresent() && Input.isGarbled(document.get().getValue())) {
            SourceLocation place = SourceLocation.variable(document.get().getKey());
            findings.refuse(place, "", Input.GARBLED);
            return LocatedDocument.empty(place);
        }
        return document.isPresent()
                ? YamlReader.mapping(
                        "environment variable " + document.get().getKey(),
                        document.get().getValue(),
                        findings)
                : environment(findings);
    }

    /// Converts the application's settings to YAML and parses that, so that they mean what they
    /// would in a file. Line numbers are dropped, because the user never sees that text.
    private static LocatedDocument fromCode(Map<String, ?> settings, Findings findings) {
        SourceLocation whole = SourceLocation.of("settings");
        String text;
        try {
            text = YamlWriter.block(ConfigDocument.of(settings).root());
        } catch (SettingValues.Unsupported e) {
            findings.refuse(whole, "", Errors.text(e));
            return LocatedDocument.empty(whole);
        }
        Findings unreadable = new Findings();
        LocatedDocument read = YamlReader.mapping(whole.source(), text, unreadable);
        unreadable
                .all()
                .forEach(each ->
                        findings.add(
                                new Diagnostic(each.severity(), whole, each.path(), each.text())));
        Map<List<String>, LocatedDocument.EntryLocation> spots = new HashMap<>(read.locations());
        spots.replaceAll((_, _) -> new LocatedDocument.EntryLocation(whole, whole));
        return new LocatedDocument(whole, read.document(), spots);
    }

    private String emptyMessage() {
        if (file == null) {
            return "no configuration found; specify a file (tamada CONFIG.yml), or set PATRONI_CONFIGURATION or other PATRONI_* variables";
        }
        return Files.isDirectory(file)
                ? "the directory has no .yml or .yaml file with settings: the configuration is empty"
                : "the configuration is empty";
    }

    /// Returns the settings from individual variables.
    LocatedDocument environment(Findings findings) {
        return environment.settings(ConfigDocument.EMPTY, findings);
    }

    private static LocatedDocument files(Path path, Findings findings) {
        SourceLocation place = SourceLocation.of(path.toString());
        // False for a file in an inaccessible directory. Reading it then reports the
        // cause.
        if (Files.notExists(path)) {
            findings.refuse(place, "", "no such file or directory; check the configuration path");
            return LocatedDocument.empty(place);
        }
        InputLimits limits = new InputLimits();
        if (!Files.isDirectory(path)) {
            return file(path, findings, limits);
        }
        LocatedDocument all = LocatedDocument.empty(place);
        try (Stream<Path> entries = Files.list(path)) {
            List<Path> sorted =
                    entries.filter(Files::isRegularFile)
                            .filter(f ->
                                    f.toString().endsWith(".yml") || f.toString().endsWith(".yaml"))
                            .limit(InputLimits.FILES_MAX + 1)
                            .sorted(java.util.Comparator.comparing(f -> f.getFileName().toString()))
                            .toList();
            if (sorted.size() > InputLimits.FILES_MAX) {
                findings.refuse(
                        place,
                        "",
                        "too many files; the limit is " + InputLimits.FILES_MAX + " files");
                return all;
            }
            for (Path each : sorted) {
                if (limits.isExceeded()) {
                    break;
                }
                LocatedDocument next = file(each, findings, limits);
                all = next.document().root().isEmpty() ? all : all.patched(next);
            }
        } catch (IOException e) {
            findings.refuse(place, "", "cannot list the directory: " + reason(e));
        }
        return all;
    }

    private static LocatedDocument file(Path file, Findings findings, InputLimits limits) {
        String source = file.toString();
        SourceLocation place = SourceLocation.of(source);
        try {
            return YamlReader.mapping(source, InputReader.text(file), findings, limits);
        } catch (InputReader.Refused e) {
            findings.refuse(place, "", "the file is " + Errors.text(e));
        } catch (IOException e) {
            findings.refuse(place, "", "cannot read the file: " + reason(e));
        }
        return LocatedDocument.empty(place);
    }

    static String reason(IOException e) {
        return switch (e) {
            case java.nio.file.AccessDeniedException _ -> "permission denied";
            case java.nio.file.NoSuchFileException _ -> "no such file or directory";
            default -> e.getClass().getSimpleName();
        };
    }
}
