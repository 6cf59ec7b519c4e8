package io.tamada.agent;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Writes the result of a reload to a file for `libexec/reload.sh`, which systemd runs. The script
/// requests the reload with a signal, which has no reply.
///
/// @param file null unless the agent runs as a service with a runtime directory
record ReloadResult(@Nullable Path file) {
    private static final System.Logger LOG = System.getLogger(ReloadResult.class.getName());

    static ReloadResult of(Map<String, String> environment) {
        String directories = environment.get("RUNTIME_DIRECTORY");
        return new ReloadResult(
                directories == null || !environment.containsKey("NOTIFY_SOCKET")
                        ? null
                        : Path.of(directories.split(":", -1)[0], "tamada-reload"));
    }

    void write(boolean applied) {
        try {
            if (file != null) {
                Files.writeString(file, applied ? "applied\n" : "refused\n");
            }
        } catch (IOException e) {
            LOG.log(System.Logger.Level.WARNING, "Could not write {0}: {1}", file, e.toString());
        }
    }
}
