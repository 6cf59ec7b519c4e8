package io.tamada.ha.dcs;

import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// Describes one setting of a DCS section for validation, environment variables and documentation.
///
/// @param name the key within the section; nested keys are joined by dots
/// @param words the lower-case values of a [Kind#CHOICE]; empty for other kinds
/// @param standard the default value as text; null if there is none
/// @param required whether the setting must be present
/// @param secret whether the value must never be displayed
/// @param reloadable whether [DistributedConfigStore#reload] applies a changed value
/// @param variable the suffix of its environment variable, after `PATRONI_SECTION_`
/// @param doc a one-sentence description
public record StoreSetting(
        String name,
        Kind kind,
        List<String> words,
        @Nullable String standard,
        boolean required,
        boolean secret,
        boolean reloadable,
        String variable,
        String doc) {

    /// The type of the value. A value of any type may also be given as a string.
    public enum Kind {
        /// Any scalar. An empty string means that the setting is not set.
        TEXT,
        /// One of a list of words, case-insensitive.
        CHOICE,
        FLAG,
        /// A non-negative integer.
        NUMBER,
        /// An integer from 1 to 65535.
        PORT,
        /// A number of seconds, which may be fractional.
        SECONDS,
        /// A list, or a comma-separated string.
        LIST,
        /// A mapping with user-defined keys.
        MAPPING
    }

    public StoreSetting {
        words = List.copyOf(words);
    }

    /// Creates an optional setting without a default. Its environment variable is derived from its
    /// name.
    public static StoreSetting of(String name, Kind kind, String doc) {
        return new StoreSetting(
                name, kind, List.of(), null, false, false, false, defaultVariable(name), doc);
    }

    /// Creates an optional setting that takes one of the given words.
    public static StoreSetting choice(String name, List<String> words, String doc) {
        return new StoreSetting(
                name, Kind.CHOICE, words, null, false, false, false, defaultVariable(name), doc);
    }

    public StoreSetting or(String value) {
        return new StoreSetting(
                name, kind, words, value, required, secret, reloadable, variable, doc);
    }

    public StoreSetting asRequired() {
        return new StoreSetting(
                name, kind, words, standard, true, secret, reloadable, variable, doc);
    }

    public StoreSetting asSecret() {
        return new StoreSetting(
                name, kind, words, standard, required, true, reloadable, variable, doc);
    }

    public StoreSetting asReloadable() {
        return new StoreSetting(name, kind, words, standard, required, secret, true, variable, doc);
    }

    private static String defaultVariable(String name) {
        return name.replace('.', '_').toUpperCase(Locale.ROOT);
    }
}
