package io.tamada.dcs.internal;

import io.tamada.ha.model.PendingRestart;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;

/// Codec for `pending_restart_reason`, which a member key and `GET /patroni` have in the same form.
public final class PendingRestartCodec {

    private PendingRestartCodec() {}

    public static Map<String, Object> encode(PendingRestart pending) {
        Map<String, Object> out = new LinkedHashMap<>();
        pending.reasons()
                .forEach((name, change) -> {
                    Map<String, Object> values = new LinkedHashMap<>();
                    values.put("old_value", change.oldValue());
                    values.put("new_value", change.newValue());
                    out.put(name, values);
                });
        return out;
    }

    /// @param skipped gets the name of each parameter whose reason is not an object
    public static PendingRestart decode(Map<?, ?> reasons, Consumer<String> skipped) {
        Map<String, PendingRestart.Change> changes = new LinkedHashMap<>();
        reasons.forEach((name, value) -> {
            if (value instanceof Map<?, ?> change) {
                changes.put(
                        String.valueOf(name),
                        new PendingRestart.Change(
                                Objects.toString(change.get("old_value"), "?"),
                                Objects.toString(change.get("new_value"), "?")));
            } else {
                skipped.accept(String.valueOf(name));
            }
        });
        return new PendingRestart(changes);
    }
}
