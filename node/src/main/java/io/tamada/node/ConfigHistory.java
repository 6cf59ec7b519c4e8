package io.tamada.node;

import io.tamada.configuration.ConfigDifference;
import io.tamada.dcs.Json;
import io.tamada.dcs.JsonException;
import io.tamada.dcs.internal.Timestamps;
import io.tamada.ha.limits.ConfigLimit;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.internal.ConfigSecrets;
import io.tamada.ha.model.internal.ConfigSecrets.SecretLocation;
import io.tamada.rest.ConfigService;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The last dynamic configurations that this member has seen, newest first, with their secrets
/// masked. Each member keeps its own history, so it records changes by any writer and needs no key
/// in the DCS. Pausing or resuming the cluster is not recorded as a change.
///
/// @param secrets the secrets of the newest configuration. They are kept only in memory, to detect
///   whether the next configuration changes a secret.
record ConfigHistory(List<Entry> entries, Map<SecretLocation, List<Object>> secrets) {

    static final ConfigHistory EMPTY = new ConfigHistory(List.of(), Map.of());

    /// Ten changes, and the configuration before them.
    private static final int ENTRIES_MAX = 11;

    private static final int CHARACTERS_MAX = 1_000_000;

    private static final String PAUSE = "pause";

    /// One version of the dynamic configuration.
    ///
    /// @param replaced the secrets of the previous version that this version has changed or removed
    record Entry(Instant time, ConfigDocument masked, List<SecretLocation> replaced) {}

    ConfigHistory {
        int kept = 0;
        long characters = 0;
        // Always keep two entries, so that the last change can be undone.
        while (kept < Math.min(entries.size(), ENTRIES_MAX)
                && (kept < 2 || characters < CHARACTERS_MAX)) {
            characters += ConfigLimit.characters(entries.get(kept++).masked());
        }
        entries = List.copyOf(entries.subList(0, kept));
    }

    /// Returns the history with a configuration added, or this history if the configuration has not
    /// changed.
    ConfigHistory with(ConfigDocument seen, Instant now) {
        ConfigDocument config = withPause(seen, null);
        ConfigDocument masked = ConfigSecrets.masked(config);
        Map<SecretLocation, List<Object>> next = ConfigSecrets.of(config);
        ConfigDocument newest = entries.isEmpty() ? null : entries.getFirst().masked();
        List<SecretLocation> replaced = new ArrayList<>();
        withSecretsOfNext(next, newest == null ? ConfigDocument.EMPTY : newest)
                .forEach((place, values) -> {
                    if (!values.equals(secrets.get(place))) {
                        replaced.add(place);
                    }
                });
        if (masked.equals(newest) && replaced.isEmpty()) {
            return this;
        }
        List<Entry> all = new ArrayList<>(entries);
        all.addFirst(new Entry(now, masked, List.copyOf(replaced)));
        return new ConfigHistory(all, next);
    }

    /// Fills the masked secrets of a configuration with the secrets of the configuration that
    /// followed it. A command or a rule that was edited gets the secrets of its edited version.
    private static Map<SecretLocation, List<Object>> withSecretsOfNext(
            Map<SecretLocation, List<Object>> next, ConfigDocument masked) {
        Map<SecretLocation, List<Object>> values = ConfigSecrets.of(masked);
        Map<String, Queue<SecretLocation>> added = new HashMap<>();
        next.keySet().stream()
                .filter(place -> !values.containsKey(place))
                .forEach(place ->
                        added.computeIfAbsent(place.setting(), _ -> new ArrayDeque<>()).add(place));
        values.replaceAll((place, masks) -> {
            if (next.containsKey(place)) {
                return next.get(place);
            }
            SecretLocation edited = added.getOrDefault(place.setting(), new ArrayDeque<>()).poll();
            return edited == null
                    ? masks
                    : next.getOrDefault(edited, List.of()).stream()
                            .<Object>map(value -> place.with(edited.secretsIn(value)))
                            .toList();
        });
        return values;
    }

    /// Returns an earlier configuration. A secret that has not changed since is taken from
    /// `current`, and the others stay masked.
    ///
    /// @param current may be newer than what this member has seen
    Optional<ConfigDocument> previous(ConfigDocument current, int steps) {
        List<Entry> all = with(current, Instant.EPOCH).entries;
        if (steps >= all.size()) {
            return Optional.empty();
        }
        Map<SecretLocation, List<Object>> known = ConfigSecrets.of(current);
        for (int i = 0; i < steps; i++) {
            known = withSecretsOfNext(known, all.get(i + 1).masked());
            for (SecretLocation place : all.get(i).replaced()) {
                known.replace(place, List.of());
            }
        }
        Map<SecretLocation, Iterator<Object>> unchanged = new HashMap<>();
        known.forEach((place, values) -> unchanged.put(place, values.iterator()));
        ConfigDocument earlier =
                ConfigSecrets.replaced(
                        all.get(steps).masked(),
                        (place, masked) -> {
                            Iterator<Object> values = unchanged.get(place);
                            return values != null && values.hasNext() ? values.next() : masked;
                        });
        return Optional.of(withPause(earlier, current.at(PAUSE)));
    }

    List<ConfigService.Change> changes() {
        List<ConfigService.Change> changes = new ArrayList<>();
        for (int i = 0; i < entries.size(); i++) {
            Entry entry = entries.get(i);
            boolean oldest = i == entries.size() - 1;
            changes.add(
                    new ConfigService.Change(
                            entry.time(), oldest ? List.of() : lines(entries.get(i + 1), entry)));
        }
        return changes;
    }

    private static List<String> lines(Entry before, Entry after) {
        List<String> lines =
                new ArrayList<>(ConfigDifference.between(before.masked(), after.masked()));
        after.replaced().stream()
                .filter(ConfigSecrets.of(after.masked())::containsKey)
                .map(place -> place.setting() + ": a secret was changed")
                .distinct()
                .forEach(lines::add);
        return lines;
    }

    private static ConfigDocument withPause(ConfigDocument config, @Nullable Object pause) {
        Map<String, @Nullable Object> root = new LinkedHashMap<>(config.root());
        root.compute(PAUSE, (_, _) -> pause);
        return ConfigDocument.of(root);
    }

    /// Returns the history as JSON. The configuration is stored in the field `masked`, because
    /// earlier releases read the field `config` and would mistake a mask for the secret.
    String toJson() {
        return Json.compact(entries.stream().map(ConfigHistory::tree).toList());
    }

    private static Map<String, Object> tree(Entry entry) {
        return new TreeMap<>(
                Map.of(
                        "time",
                        entry.time().toString(),
                        "masked",
                        entry.masked().root(),
                        "replaced",
                        entry.replaced().stream()
                                .map(place -> List.of(place.setting(), place.masked()))
                                .toList()));
    }

    /// Parses a stored history. Skips invalid entries, and masks the secrets in entries that
    /// earlier releases have written.
    ///
    /// @param last the configuration that the member had when it wrote the text
    /// @throws JsonException if the text is not JSON
    static ConfigHistory parse(String text, ConfigDocument last) {
        ConfigHistory unmasked = EMPTY;
        List<Entry> entries = new ArrayList<>();
        List<?> items = Json.parse(text) instanceof List<?> list ? list : List.of();
        for (Object item : items.reversed()) {
            ConfigDocument fields = ConfigDocument.EMPTY.with("entry", item).section("entry");
            Instant time = Timestamps.parse(String.valueOf(fields.at("time"))).orElse(null);
            if (time != null && fields.at("config") instanceof Map) {
                unmasked = unmasked.with(fields.section("config"), time);
            } else if (time != null && fields.at("masked") instanceof Map) {
                entries.addFirst(
                        new Entry(time, fields.section("masked"), places(fields.at("replaced"))));
            }
        }
        return entries.isEmpty() ? unmasked : new ConfigHistory(entries, ConfigSecrets.of(last));
    }

    private static List<SecretLocation> places(@Nullable Object stored) {
        List<SecretLocation> places = new ArrayList<>();
        for (Object item : stored instanceof List<?> list ? list : List.of()) {
            if (item instanceof List<?> pair && pair.size() == 2) {
                places.add(
                        new SecretLocation(
                                String.valueOf(pair.get(0)), String.valueOf(pair.get(1))));
            }
        }
        return places;
    }
}
