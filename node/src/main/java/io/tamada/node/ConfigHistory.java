package io.tamada.node;

import io.tamada.configuration.ConfigDifference;
import io.tamada.dcs.Json;
import io.tamada.dcs.JsonException;
import io.tamada.dcs.internal.Timestamps;
import io.tamada.ha.limits.ConfigLimit;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.internal.ConfigSecrets;
import io.tamada.ha.model.internal.ConfigSecrets.SecretLocation;
import io.tamada.operations.protocol.JsonBinding;
import io.tamada.operations.protocol.JsonBinding.OmitNulls;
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

    /// An entry in the file.
    ///
    /// @param config the configuration with its secrets, as earlier releases have written it. They
    ///   would mistake a mask in this field for the secret.
    /// @param replaced pairs of a setting and its masked value
    @OmitNulls
    private record Stored(
            @Nullable ConfigDocument config,
            @Nullable ConfigDocument masked,
            @Nullable List<List<String>> replaced,
            @Nullable String time) {

        static Stored of(Entry entry) {
            List<List<String>> pairs =
                    entry.replaced().stream()
                            .map(place -> List.of(place.setting(), place.masked()))
                            .toList();
            return new Stored(null, entry.masked(), pairs, entry.time().toString());
        }

        List<SecretLocation> places() {
            List<List<String>> pairs = replaced == null ? List.of() : replaced;
            return pairs.stream()
                    .filter(pair -> pair.size() == 2)
                    .map(pair -> new SecretLocation(pair.getFirst(), pair.getLast()))
                    .toList();
        }
    }

    String toJson() {
        return Json.compact(entries.stream().map(Stored::of).map(JsonBinding::write).toList());
    }

    /// Parses a stored history. Skips invalid entries, and masks the secrets in entries that
    /// earlier releases have written.
    ///
    /// @param last the configuration that the member had when it wrote the text
    /// @throws JsonException if the text is not JSON
    static ConfigHistory parse(String text, ConfigDocument last) {
        ConfigHistory unmasked = EMPTY;
        List<Entry> entries = new ArrayList<>();
        for (Stored stored : JsonBinding.readAll(Json.parse(text), Stored.class).reversed()) {
            Instant time = Timestamps.parse(String.valueOf(stored.time())).orElse(null);
            if (time != null && stored.config() != null) {
                unmasked = unmasked.with(stored.config(), time);
            } else if (time != null && stored.masked() != null) {
                entries.addFirst(new Entry(time, stored.masked(), stored.places()));
            }
        }
        return entries.isEmpty() ? unmasked : new ConfigHistory(entries, ConfigSecrets.of(last));
    }
}
