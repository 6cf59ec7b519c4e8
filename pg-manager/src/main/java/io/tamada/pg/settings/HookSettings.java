package io.tamada.pg.settings;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The user's commands that run when the server starts, stops or changes its role.
///
/// @param callbacks the command of each event, such as `on_start`
/// @param prePromote null for none
/// @param beforeStop null for none
public record HookSettings(
        Map<String, String> callbacks, @Nullable String prePromote, @Nullable String beforeStop) {

    static HookSettings of(SettingsTree tree) {
        Map<String, String> callbacks = tree.texts("callbacks");
        callbacks.keySet().forEach(event -> tree.section("callbacks").command(event));
        return new HookSettings(
                callbacks, tree.command("pre_promote"), tree.command("before_stop"));
    }
}
