package io.tamada.configuration;

import io.tamada.ha.settings.Key;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The definition of one setting, used for parsing, validation, environment variables and
/// documentation.
///
/// @param path the keys from the root of the layer
/// @param defaultText the default value as a string; null if there is none
/// @param variable the environment variable without its prefix; null if there is none
/// @param secret true if the value is never displayed
/// @param doc a short description
public record Setting(
        List<String> path,
        ValueType type,
        @Nullable String defaultText,
        Layer layer,
        Effect effect,
        Requirement need,
        @Nullable String variable,
        boolean secret,
        String doc) {

    /// Where a setting can be set.
    public enum Layer {
        /// The local file or the environment.
        LOCAL,
        /// The dynamic configuration in the DCS, initialized from `bootstrap.dcs`.
        DYNAMIC,
        /// Either layer. The local value takes precedence.
        BOTH
    }

    /// When a changed value takes effect.
    public enum Effect {
        /// After an agent restart.
        RESTART,
        /// On the next reload.
        RELOAD,
        /// After an operator restarts PostgreSQL.
        SERVER,
        /// Only when a new cluster is bootstrapped.
        ONCE
    }

    /// Whether a setting is required.
    public enum Requirement {
        OPTIONAL,
        /// Validation fails without it, but the agent starts.
        EXPECTED,
        REQUIRED
    }

    public Setting {
        path = List.copyOf(path);
    }

    static Setting local(String path, ValueType type, String doc) {
        return new Setting(
                List.of(path.split("\\.")),
                type,
                null,
                Layer.LOCAL,
                Effect.RELOAD,
                Requirement.OPTIONAL,
                null,
                false,
                doc);
    }

    static Setting dynamic(String path, ValueType type, String doc) {
        return local(path, type, doc).in(Layer.DYNAMIC);
    }

    static Setting both(String path, ValueType type, String doc) {
        return local(path, type, doc).in(Layer.BOTH);
    }

    static Setting local(Key key) {
        return switch (key) {
            case Key.Flag flag -> declared(key, new ValueType.Flag(), flag.defaultValue());
            case Key.Text text -> local(text, new ValueType.Text());
            case Key.Choice choice ->
                    declared(
                            key,
                            new ValueType.Choice(Set.copyOf(choice.words())),
                            choice.defaultValue());
            case Key.Amount amount ->
                    declared(
                            key,
                            new ValueType.Amount(
                                    ValueType.Amount.Unit.valueOf(amount.unit().name()),
                                    amount.min(),
                                    amount.max()),
                            amount.defaultValue());
        };
    }

    /// Declares a text setting with a more specific type, such as a path.
    static Setting local(Key.Text key, ValueType type) {
        return declared(key, type, key.defaultValue());
    }

    static Setting dynamic(Key key) {
        return local(key).in(Layer.DYNAMIC);
    }

    static Setting both(Key key) {
        return local(key).in(Layer.BOTH);
    }

    static Setting both(Key.Text key, ValueType type) {
        return local(key, type).in(Layer.BOTH);
    }

    private static Setting declared(Key key, ValueType type, Object defaultValue) {
        return local(key.name(), type, key.doc()).withDefault(defaultValue.toString());
    }

    private Setting in(Layer value) {
        return new Setting(path, type, defaultText, value, effect, need, variable, secret, doc);
    }

    Setting withDefault(String value) {
        return new Setting(path, type, value, layer, effect, need, variable, secret, doc);
    }

    Setting with(Effect value) {
        return new Setting(path, type, defaultText, layer, value, need, variable, secret, doc);
    }

    Setting with(Requirement value) {
        return new Setting(path, type, defaultText, layer, effect, value, variable, secret, doc);
    }

    Setting env(String value) {
        return new Setting(path, type, defaultText, layer, effect, need, value, secret, doc);
    }

    Setting asSecret() {
        return new Setting(path, type, defaultText, layer, effect, need, variable, true, doc);
    }

    /// Returns the setting that names a file with the value of this secret.
    Setting file() {
        Setting file =
                local(
                                name() + "_file",
                                new ValueType.FilePath(false),
                                "[File](#secrets-from-files) that holds `" + path.getLast() + "`.")
                        .with(effect);
        return variable == null ? file : file.env(variable + "_FILE");
    }

    /// Returns the keys joined by dots.
    public String name() {
        return String.join(".", path);
    }
}
