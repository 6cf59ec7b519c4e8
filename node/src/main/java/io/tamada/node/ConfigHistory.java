package io.tamada.node;

import io.tamada.configuration.ConfigDifference;
import io.tamada.dcs.Json;
import io.tamada.dcs.JsonException;
import io.tamada.dcs.internal.Timestamps;
import io.tamada.ha.limits.ConfigLimit;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.rest.ConfigService;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The last dynamic configurations that this member has seen, newest first. Each member keeps its
/// own, so it covers every writer of the DCS and needs no key there. A pause is not a change.
record ConfigHistory(List<Entry> entries) {

    static final ConfigHistory EMPTY = new ConfigHistory(List.of());

    /// Ten changes, and the configuration before them.
    private static final int ENTRIES_MAX = 11;

    private static final int CHARACTERS_MAX = 1_000_000;

    private static final String PAUSE = "pause";

    record Entry(Instant time, ConfigDocument config) {}

    ConfigHistory {
        int kept = 0;
        long characters = 0;
        // One change can always be undone.
        while (kept < Math.min(entries.size(), ENTRIES_MAX)
                && (kept < 2 || characters < CHARACTERS_MAX)) {
            characters += ConfigLimit.characters(entries.get(kept++).config());
        }
        entries = List.copyOf(entries.subList(0, kept));
    }

    /// Returns this history if the configuration is its newest.
    ConfigHistory with(ConfigDocument seen, Instant now) {
        ConfigDocument config = withPause(seen, null);
        if (!entries.isEmpty() && entries.getFirst().config().equals(config)) {
            return this;
        }
        List<Entry> all = new ArrayList<>(entries);
        all.addFirst(new Entry(now, config));
        return new ConfigHistory(all);
    }

    /// `current` may be newer than what this member has seen.
    Optional<ConfigDocument> previous(ConfigDocument current, int steps) {
        return with(current, Instant.EPOCH).entries.stream()
                .skip(steps)
                .findFirst()
                .map(entry -> withPause(entry.config(), current.at(PAUSE)));
    }

    List<ConfigService.Change> changes() {
        List<ConfigService.Change> changes = new ArrayList<>();
        for (int i = 0; i < entries.size(); i++) {
            Entry entry = entries.get(i);
            ConfigDocument before = entries.get(Math.min(i + 1, entries.size() - 1)).config();
            changes.add(
                    new ConfigService.Change(
                            entry.time(), ConfigDifference.between(before, entry.config())));
        }
        return changes;
    }

    private static ConfigDocument withPause(ConfigDocument config, @Nullable Object pause) {
        Map<String, @Nullable Object> root = new LinkedHashMap<>(config.root());
        root.compute(PAUSE, (_, _) -> pause);
        return ConfigDocument.of(root);
    }

    String text() {
        return Json.compact(
                entries.stream()
                        .map(e ->
                                new TreeMap<>(
                                        Map.of(
                                                "time",
                                                e.time().toString(),
                                                "config",
                                                e.config().root())))
                        .toList());
    }

    /// Skips the entries that it does not understand.
    ///
    /// @throws JsonException if the text is not JSON
    static ConfigHistory parse(String text) {
        List<Entry> entries = new ArrayList<>();
        if (Json.parse(text) instanceof List<?> list) {
            for (Object item : list) {
                if (item instanceof Map<?, ?> map
                        && map.get("config") instanceof Map<?, ?> config) {
                    Timestamps.parse(String.valueOf(map.get("time")))
                            .ifPresent(time ->
                                    entries.add(
                                            new Entry(
                                                    time,
                                                    ConfigDocument.of(Map.of("", config))
                                                            .section(""))));
                }
            }
        }
        return new ConfigHistory(entries);
    }
}
