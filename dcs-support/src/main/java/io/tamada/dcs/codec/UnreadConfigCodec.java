package io.tamada.dcs.codec;

import io.tamada.dcs.Json;
import io.tamada.dcs.JsonException;
import io.tamada.dcs.internal.JsonExcerpt;
import io.tamada.ha.limits.Input;
import io.tamada.ha.limits.UnreadConfig;
import io.tamada.ha.model.ConfigDocument;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// Extracts the few settings of an [UnreadConfig] from a `config` key that cannot be parsed as a
/// whole. The rest of the document is skipped, and is not kept in memory.
final class UnreadConfigCodec {

    private static final int VALUES_MAX = 1000;

    private UnreadConfigCodec() {}

    /// Returns the settings; null if the text is not a JSON object, in which case the leader
    /// replaces the key.
    static @Nullable ConfigDocument decode(String text) {
        try {
            String excerpt = JsonExcerpt.fields(text, UnreadConfig.SETTINGS);
            return ConfigDocument.of(Json.parseObject(excerpt, VALUES_MAX));
        } catch (IOException | JsonException _) {
            // A very long text may be valid JSON on which the parser hit a limit, so it must not be
            // replaced.
            return text.length() > Input.KEY_VALUES_MAX ? ConfigDocument.EMPTY : null;
        }
    }
}
