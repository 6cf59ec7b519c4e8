package io.tamada.simulator.world;

import io.tamada.ha.model.PendingRestart;
import io.tamada.pg.settings.ServerConfig;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// What PostgreSQL makes of its configuration file. It knows four parameters, and ignores others.
///
/// * `shared_buffers` and `archive_mode` are read only at startup; `ssl` and `work_mem` at a reload
///   too.
/// * No host has the memory for `shared_buffers = 1TB`. Only a real start finds that out.
/// * No host has a certificate, so `ssl = on` prevents a start, and a trial start too.
public final class ServerParameters {

    static final Set<String> STARTUP_ONLY = Set.of("shared_buffers", "archive_mode");
    static final ServerConfig EMPTY = new ServerConfig(Map.of(), null, null, null, null);

    private static final Map<String, String> DEFAULTS =
            Map.of(
                    "shared_buffers",
                    "128MB",
                    "archive_mode",
                    "off",
                    "ssl",
                    "off",
                    "work_mem",
                    "4MB");

    private final Map<String, String> running = new TreeMap<>(DEFAULTS);
    private final Queue<String> passingErrors = new ArrayDeque<>();

    /// Returns what `SHOW` says, or said last.
    public String show(String name) {
        return Objects.requireNonNull(running.get(name));
    }

    /// Makes the next starts fail with these errors, whatever the configuration is.
    public void failStarts(String... errors) {
        passingErrors.addAll(List.of(errors));
    }

    private static String value(ServerConfig file, String name) {
        return file.parameters().getOrDefault(name, Objects.requireNonNull(DEFAULTS.get(name)));
    }

    static boolean failsTrial(ServerConfig file) {
        return value(file, "ssl").equals("on");
    }

    /// A postmaster reads the file, before it touches the data.
    ///
    /// @return the error with which it exits; null if it goes on
    @Nullable String start(ServerConfig file) {
        String error =
                failsTrial(file)
                        ? "could not load server certificate file"
                        : value(file, "shared_buffers").equals("1TB")
                                ? "could not map anonymous shared memory"
                                : passingErrors.poll();
        if (error == null) {
            running.replaceAll((name, _) -> value(file, name));
        }
        return error;
    }

    /// @return what waits for a restart
    PendingRestart reload(ServerConfig file) {
        Map<String, PendingRestart.Change> pending = new TreeMap<>();
        for (String name : DEFAULTS.keySet()) {
            String value = value(file, name);
            if (!STARTUP_ONLY.contains(name)) {
                running.put(name, value);
            } else if (!value.equals(show(name))) {
                pending.put(name, new PendingRestart.Change(show(name), value));
            }
        }
        return new PendingRestart(pending);
    }
}
