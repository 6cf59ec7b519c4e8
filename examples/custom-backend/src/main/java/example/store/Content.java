package example.store;

import io.tamada.dcs.Json;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;

/// The contents of the file: keys, and the sessions that own some of them.
final class Content {

    /// @param session empty for a persistent key
    record Key(String value, long revision, String session) {}

    /// @param untilNanos the expiry time on the monotonic clock of the current boot
    record Session(Duration ttl, long untilNanos) {}

    private final String run;
    private final Map<String, Key> keys = new TreeMap<>();
    private final Map<String, Session> sessions = new TreeMap<>();
    private long revision;

    private Content(String run) {
        this.run = run;
    }

    /// Parses the file. Sessions from an earlier boot have expired, because their clock was reset.
    ///
    /// @param text empty for a new file
    static Content parse(String text, String run) {
        Content content = new Content(run);
        if (text.isEmpty()) {
            return content;
        }
        Map<String, Object> tree = Json.parseObject(text);
        content.revision = (Long) tree.get("revision");
        map(tree, "sessions").forEach((id, value) -> {
            Map<?, ?> session = (Map<?, ?>) value;
            content.sessions.put(
                    id, new Session(Duration.ofMillis((Long) session.get("ttl")), (Long) session.get("until")));
        });
        map(tree, "keys").forEach((path, value) -> {
            Map<?, ?> key = (Map<?, ?>) value;
            content.keys.put(
                    path,
                    new Key((String) key.get("value"), (Long) key.get("revision"), (String) key.get("session")));
        });
        if (!run.equals(tree.get("run"))) {
            content.sessions.clear();
            content.expire(0);
        }
        return content;
    }

    @SuppressWarnings("unchecked") // JSON keys are strings
    private static Map<String, Object> map(Map<String, Object> tree, String name) {
        return (Map<String, Object>) tree.get(name);
    }

    @Override
    public String toString() {
        Map<String, Object> tree = new LinkedHashMap<>();
        tree.put("run", run);
        tree.put("revision", revision);
        Map<String, Object> allSessions = new LinkedHashMap<>();
        sessions.forEach((id, session) ->
                allSessions.put(id, Map.of("ttl", session.ttl().toMillis(), "until", session.untilNanos())));
        tree.put("sessions", allSessions);
        Map<String, Object> allKeys = new LinkedHashMap<>();
        keys.forEach((path, key) ->
                allKeys.put(
                        path, Map.of("value", key.value(), "revision", key.revision(), "session", key.session())));
        tree.put("keys", allKeys);
        return Json.compact(tree);
    }

    Map<String, Key> keys() {
        return keys;
    }

    Map<String, Session> sessions() {
        return sessions;
    }

    /// Returns a new revision.
    long next() {
        return ++revision;
    }

    /// Removes expired sessions and their keys.
    void expire(long nowNanos) {
        sessions.values().removeIf(session -> session.untilNanos() - nowNanos <= 0);
        keys.values().removeIf(key -> !key.session().isEmpty() && !sessions.containsKey(key.session()));
    }
}
