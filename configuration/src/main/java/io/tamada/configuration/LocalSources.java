package io.tamada.configuration;

import io.tamada.ha.limits.Input;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.internal.Errors;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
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

    /// @param file a file or a directory; null to use only the environment
    LocalSources(@Nullable Path file, Environment environment) {
        this(file, environment, null);
    }

    /// @param settings settings supplied by the application instead of a file
    LocalSources(
            @Nullable Path file,
            Environment environment,
            @Nullable Supplier<Map<String, ?>> settings) {
        this.settings = settings;
        this.file = file;
        this.environment = environment;
    }

    /// Returns the strict variant used by tools; see [Environment#strict()].
    LocalSources strict() {
        return new LocalSources(file, environment.strict(), settings);
    }

    /// Returns a variant that reads only the environment.
    LocalSources withoutFile() {
        return new LocalSources(null, environment);
    }

    /// Reads the files and overrides them with the environment. An empty configuration is an error.
    PlacedDocument read(Findings findings) {
        PlacedDocument given = given(findings);
        if (given.document().root().isEmpty() && !findings.refused()) {
            findings.refuse(given.source(), "", emptyMessage());
        }
        return given;
    }

    /// Like [#read], but allows an empty configuration.
    PlacedDocument given(Findings findings) {
        return LegacyLayout.modern(asWritten(findings), environment.stores());
    }

    private PlacedDocument asWritten(Findings findings) {
        if (file != null || settings != null) {
            PlacedDocument own =
                    file != null
                            ? files(file, findings)
                            : fromCode(Objects.requireNonNull(settings).get(), findings);
            PlacedDocument over = environment.settings(own.document(), findings);
            return over.document().root().isEmpty() ? own : own.patched(over);
        }
        Optional<Map.Entry<String, String>> document = environment.document();
        if (document.isPresent()) {
            environment.warnAboutUnknown(findings);
        }
        if (document.isPresent() && Input.isGarbled(document.get().getValue())) {
            Place place = Place.variable(document.get().getKey());
            findings.refuse(place, "", Input.GARBLED);
            return PlacedDocument.empty(place);
        }
        return document.isPresent()
                ? YamlReader.mapping(
                        "environment variable " + document.get().getKey(),
                        document.get().getValue(),
                        findings)
                : environment(findings);
    }

    /// The settings are read as YAML, so that they mean what they would in a file. The lines of
    /// that text are dropped, because nobody can see it.
    private static PlacedDocument fromCode(Map<String, ?> settings, Findings findings) {
        Place whole = Place.of("settings");
        Findings unreadable = new Findings();
        PlacedDocument read =
                YamlReader.mapping(
                        whole.source(), YamlWriter.block(JavaValues.plain(settings)), unreadable);
        unreadable
                .all()
                .forEach(each ->
                        findings.add(
                                new Diagnostic(each.severity(), whole, each.path(), each.text())));
        Map<List<String>, PlacedDocument.Spot> spots = new HashMap<>(read.spots());
        spots.replaceAll((_, _) -> new PlacedDocument.Spot(whole, whole));
        return new PlacedDocument(whole, read.document(), spots);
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
    PlacedDocument environment(Findings findings) {
        return environment.settings(ConfigDocument.EMPTY, findings);
    }

    private static PlacedDocument files(Path path, Findings findings) {
        Place place = Place.of(path.toString());
        // False for a file in an inaccessible directory. Reading it then reports the
        // cause.
        if (Files.notExists(path)) {
            findings.refuse(place, "", "no such file or directory; check the configuration path");
            return PlacedDocument.empty(place);
        }
        InputLimits limits = new InputLimits();
        if (!Files.isDirectory(path)) {
            return file(path, findings, limits);
        }
        PlacedDocument all = PlacedDocument.empty(place);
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
                PlacedDocument next = file(each, findings, limits);
                all = next.document().root().isEmpty() ? all : all.patched(next);
            }
        } catch (IOException e) {
            findings.refuse(place, "", "cannot list the directory: " + reason(e));
        }
        return all;
    }

    private static PlacedDocument file(Path file, Findings findings, InputLimits limits) {
        String source = file.toString();
        Place place = Place.of(source);
        try {
            return YamlReader.mapping(source, Input.text(file), findings, limits);
        } catch (Input.Refused e) {
            findings.refuse(place, "", "the file is " + Errors.text(e));
        } catch (IOException e) {
            findings.refuse(place, "", "cannot read the file: " + reason(e));
        }
        return PlacedDocument.empty(place);
    }

    static String reason(IOException e) {
        return switch (e) {
            case java.nio.file.AccessDeniedException _ -> "permission denied";
            case java.nio.file.NoSuchFileException _ -> "no such file or directory";
            default -> e.getClass().getSimpleName();
        };
    }
}
