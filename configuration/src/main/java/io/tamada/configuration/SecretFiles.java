package io.tamada.configuration;

import io.tamada.configuration.LocatedDocument.EntryLocation;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.internal.Errors;
import io.tamada.io.file.InputReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Replaces each setting that names the file of a secret, such as `password_file`, with the secret.
/// No other code sees the difference between the two forms.
///
/// Only local settings are resolved. A path in `bootstrap.dcs` or in the DCS is never opened,
/// because anyone who can write there could otherwise make a member send any file as a password.
final class SecretFiles {

    private SecretFiles() {}

    /// Returns the configuration with the secrets in place of the names of their files. Errors are
    /// added to the findings.
    static LocatedDocument read(Catalogue catalogue, LocatedDocument given, Findings findings) {
        String store = catalogue.dcsSectionOf(given.document());
        LocatedDocument result = given;
        for (Setting setting : catalogue.secretsWithFiles()) {
            String section = setting.path().getFirst();
            boolean unused = catalogue.dcsSections().contains(section) && !section.equals(store);
            if (!unused) {
                result = read(setting, result, findings);
            }
        }
        return result;
    }

    /// Undoes [#read] in a document, for output that must not show the contents of the files.
    static ConfigDocument withFileNames(
            Catalogue catalogue, LocatedDocument given, ConfigDocument read) {
        ConfigDocument result = read;
        for (Setting secret : catalogue.secretsWithFiles()) {
            Object name = at(given, secret.file());
            if (name != null && at(given, secret) == null) {
                result =
                        result.patched(LegacyLayout.tree(secret.file().path(), name))
                                .patched(LegacyLayout.tree(secret.path(), null));
            }
        }
        return result;
    }

    private static LocatedDocument read(Setting secret, LocatedDocument given, Findings findings) {
        Setting file = secret.file();
        Object name = at(given, file);
        if (name == null) {
            return given;
        }
        SourceLocation place = given.locationOf(file.path());
        if (!file.type().accepts(name)) {
            findings.refuse(place, file.name(), "expected " + file.type().allowed());
            return given;
        }
        try {
            Object value = value(secret, Path.of(name.toString()));
            // A container's entrypoint may have set the secret from this same file.
            Object direct = at(given, secret);
            if (direct != null && !direct.toString().equals(value.toString())) {
                findings.refuse(
                        place,
                        file.name(),
                        "%s is also set, to another value, in %s; remove one of them"
                                .formatted(
                                        secret.name(), given.locationOf(secret.path()).source()));
                return given;
            }
            ConfigDocument document =
                    given.document()
                            .patched(LegacyLayout.tree(secret.path(), value))
                            .patched(LegacyLayout.tree(file.path(), null));
            Map<List<String>, EntryLocation> spots = new HashMap<>(given.locations());
            spots.put(
                    secret.path(),
                    new EntryLocation(
                            given.keyLocationOf(file.path()), SourceLocation.of(name.toString())));
            return new LocatedDocument(given.source(), document, spots);
        } catch (InputReader.Refused e) {
            findings.refuse(place, file.name(), name + " is " + Errors.text(e));
        } catch (IOException e) {
            findings.refuse(
                    place, file.name(), "cannot read " + name + ": " + LocalSources.reason(e));
        }
        return given;
    }

    private static Object value(Setting secret, Path file) throws IOException {
        // Opening a named pipe would block the reload.
        if (!Files.readAttributes(file, BasicFileAttributes.class).isRegularFile()) {
            throw new InputReader.Refused("not a regular file");
        }
        String text = InputReader.text(file).replaceFirst("\r?\n\\z", "");
        if (text.isEmpty()) {
            throw new InputReader.Refused("empty; write the secret into it, or remove the setting");
        }
        if (!(secret.type() instanceof ValueType.Mapping)) {
            return text;
        }
        // The parser's own messages are dropped, because they could quote the secret.
        if (YamlReader.value(file.toString(), text, new Findings()) instanceof Map<?, ?> mapping) {
            return mapping;
        }
        throw new InputReader.Refused(
                "not a YAML mapping; expected lines of the form 'key: value'");
    }

    private static @Nullable Object at(LocatedDocument given, Setting setting) {
        return given.document().at(setting.path().toArray(String[]::new));
    }
}
