package io.tamada.configuration;

import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.DumperOptions;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.constructor.SafeConstructor;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeId;
import org.yaml.snakeyaml.nodes.Tag;
import org.yaml.snakeyaml.representer.Representer;
import org.yaml.snakeyaml.resolver.Resolver;

/// Writes plain values as YAML that [YamlReader] and Patroni read back unchanged.
public final class YamlWriter {

    private static final int WIDTH = 200;

    private YamlWriter() {}

    /// Returns the value in block style, with a trailing newline.
    public static String block(@Nullable Object value) {
        return dump(value, DumperOptions.FlowStyle.BLOCK);
    }

    /// Like [#block], but keeps the comments of the text that the value was derived from. The
    /// comments of a key that the value lacks are omitted. If the text is not YAML, all comments
    /// are omitted.
    public static String commented(@Nullable Object value, String original) {
        String plain = block(value);
        try {
            return YamlComments.copy(original, plain);
        } catch (YAMLException _) {
            return plain;
        }
    }

    /// Returns the value on one line without a newline, for example `{a: b}`.
    public static String flow(@Nullable Object value) {
        return dump(value, DumperOptions.FlowStyle.FLOW).stripTrailing();
    }

    private static String dump(@Nullable Object value, DumperOptions.FlowStyle style) {
        boolean block = style == DumperOptions.FlowStyle.BLOCK;
        DumperOptions options = new DumperOptions();
        options.setDefaultFlowStyle(style);
        options.setWidth(block ? WIDTH : Integer.MAX_VALUE);
        options.setSplitLines(block);
        options.setDereferenceAliases(true);
        options.setNonPrintableStyle(DumperOptions.NonPrintableStyle.ESCAPE);
        LoaderOptions unused = new LoaderOptions();
        return new Yaml(
                        new SafeConstructor(unused),
                        new Scalars(options),
                        options,
                        unused,
                        new Types())
                .dump(value);
    }

    /// Writes scalars as PyYAML does. Java prints `1.0E20`, which is a string in YAML 1.1.
    private static final class Scalars extends Representer {
        Scalars(DumperOptions options) {
            super(options);
            representers.put(
                    Double.class,
                    number ->
                            representScalar(
                                    Tag.FLOAT,
                                    PythonText.of(number)
                                            .replaceFirst("^(-?\\d)e", "$1.0e")
                                            .replaceFirst("inf|nan", ".$0")));
        }

        /// Requests the plain style, so that the emitter quotes a multi-line string instead of
        /// writing a block scalar.
        @Override
        protected Node representScalar(Tag tag, String value, DumperOptions.ScalarStyle style) {
            return super.representScalar(tag, value, DumperOptions.ScalarStyle.PLAIN);
        }
    }

    /// Forces quotes on strings that PyYAML or SnakeYAML would parse as another type.
    private static final class Types extends Resolver {
        @Override
        public Tag resolve(NodeId kind, String value, boolean implicit) {
            if (kind != NodeId.scalar || !implicit) {
                return super.resolve(kind, value, implicit);
            }
            Tag type = value.equals("=") ? Tag.YAML : YamlScalars.typeOf(value);
            return type.equals(Tag.STR) ? super.resolve(kind, value, true) : type;
        }
    }
}
