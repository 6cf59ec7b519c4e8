package io.tamada.ctl.output;

import io.tamada.client.ClientException;
import io.tamada.configuration.Findings;
import io.tamada.configuration.LocatedDocument;
import io.tamada.configuration.YamlReader;
import io.tamada.configuration.YamlWriter;
import io.tamada.ha.model.ConfigDocument;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Converts between plain values and YAML with sorted keys.
public final class YamlText {

    private YamlText() {}

    /// Block style, ending with a newline.
    public static String of(@Nullable Object value) {
        return YamlWriter.block(sorted(value));
    }

    /// Flow style on one line, as in `{a: b}`.
    public static String flow(@Nullable Object value) {
        return YamlWriter.flow(sorted(value));
    }

    private static @Nullable Object sorted(@Nullable Object value) {
        return switch (value) {
            case Map<?, ?> map -> {
                Map<String, @Nullable Object> result = new TreeMap<>();
                map.forEach((k, v) -> result.put(String.valueOf(k), sorted(v)));
                yield result;
            }
            case List<?> list -> {
                List<@Nullable Object> result = new ArrayList<>();
                list.forEach(item -> result.add(sorted(item)));
                yield result;
            }
            case null, default -> value;
        };
    }

    /// Reads one document.
    ///
    /// @param source the name of the text in error messages
    /// @throws ClientException with the line and column if the text is not valid YAML
    public static @Nullable Object parse(String text, String source) {
        Findings findings = new Findings();
        Object value = YamlReader.value(source, text, findings);
        requireNoFindings(findings);
        return value;
    }

    /// Reads one document that must be a mapping; an empty document is an empty mapping.
    public static ConfigDocument parseMapping(String text, String source) {
        Findings findings = new Findings();
        LocatedDocument read = YamlReader.mapping(source, text, findings);
        requireNoFindings(findings);
        return read.document();
    }

    /// The result is stored in the DCS, so every finding is an error, even a duplicate key.
    private static void requireNoFindings(Findings findings) {
        if (!findings.all().isEmpty()) {
            throw new ClientException(findings.all().getFirst().toString());
        }
    }
}
