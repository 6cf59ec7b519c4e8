package io.tamada.dcs.internal;

import io.tamada.ha.dcs.StoreSetting;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.internal.Values;
import io.tamada.io.tls.PemTls;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Reads the settings of a DCS configuration section. Errors give the setting's name, its value and
/// the allowed values.
///
/// @param name the section name
public record StoreSection(String name, ConfigDocument settings) {

    private static final int PORT_MAX = 65_535;

    /// Creates the exception for an invalid setting.
    public IllegalArgumentException invalidSetting(String key, String problem) {
        return new IllegalArgumentException(name + "." + key + ": " + problem);
    }

    /// Returns the raw value, or null if the setting is missing.
    public @Nullable Object at(String key) {
        return settings.at(key);
    }

    /// Returns the value without surrounding whitespace, or null if it is missing or blank.
    public @Nullable String text(String key) {
        String text = verbatimText(key);
        return text == null ? null : text.strip();
    }

    /// Returns the value exactly as written, for passwords; null if it is missing or blank.
    public @Nullable String verbatimText(String key) {
        Object value = at(key);
        return value == null || value.toString().isBlank() ? null : value.toString();
    }

    /// Returns a list or a comma-separated string as a list. Items are stripped, and empty items
    /// are dropped.
    public List<String> list(String key) {
        List<?> parts =
                switch (at(key)) {
                    case null -> List.of();
                    case List<?> several -> several;
                    case Object text -> List.of(text.toString().split(",", -1));
                };
        return parts.stream()
                .map(part -> String.valueOf(part).strip())
                .filter(part -> !part.isEmpty())
                .toList();
    }

    /// Returns a boolean setting.
    ///
    /// @param defaultValue the value to use if the setting is missing
    /// @throws IllegalArgumentException if the value is not a boolean
    public boolean flag(String key, boolean defaultValue) {
        Object value = at(key);
        return value == null
                ? defaultValue
                : Values.bool(value)
                        .orElseThrow(() ->
                                invalidSetting(
                                        key,
                                        "'"
                                                + value
                                                + "' is not a valid boolean; use true or false"));
    }

    /// Returns a boolean setting, or its declared default; false if it has none.
    ///
    /// @throws IllegalArgumentException if the value is not a boolean
    public boolean flagOf(StoreSetting setting) {
        return flag(setting.name(), Values.bool(setting.standard()).orElse(false));
    }

    /// Returns a setting as [#text] does, or its declared default; empty if it has none.
    public String textOf(StoreSetting setting) {
        String text = text(setting.name());
        return text != null ? text : Objects.toString(setting.standard(), "");
    }

    /// Returns a port setting.
    ///
    /// @param defaultValue the value to use if the setting is missing
    /// @throws IllegalArgumentException if the value is not a valid port
    public int port(String key, int defaultValue) {
        Object value = at(key);
        long port = value == null ? defaultValue : Values.integer(value).orElse(0);
        if (port < 1 || port > PORT_MAX) {
            throw invalidSetting(key, "'" + value + "' is not a valid port (1 to 65535)");
        }
        return (int) port;
    }

    /// Returns the path of a readable file, or null if the setting is missing.
    ///
    /// @throws IllegalArgumentException if the file is not readable
    public @Nullable Path file(String key) {
        String text = text(key);
        if (text == null) {
            return null;
        }
        try {
            Path file = Path.of(text).toAbsolutePath();
            if (Files.isReadable(file)) {
                return file;
            }
            throw invalidSetting(key, file + " does not exist or is not readable");
        } catch (InvalidPathException _) {
            throw invalidSetting(key, "'" + text + "' is not a valid path");
        }
    }

    /// Returns the TLS files named by `cacert`, `cert` and `key`. The certificate file may also
    /// contain the key.
    ///
    /// @param verifies false to skip verification of the server certificate
    /// @throws IllegalArgumentException if a file is not readable, or `key` is set without `cert`
    public PemTls tls(boolean verifies) {
        Path certificate = file("cert");
        Path key = file("key");
        if (certificate == null && key != null) {
            throw invalidSetting("cert", "is required when key is set");
        }
        return new PemTls(
                name,
                verifies ? file("cacert") : null,
                certificate,
                key == null ? certificate : key,
                verifies);
    }
}
