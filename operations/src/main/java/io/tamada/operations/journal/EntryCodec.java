package io.tamada.operations.journal;

import io.tamada.ha.JournalEntry;
import io.tamada.operations.protocol.JsonBinding;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Converts a [JournalEntry] to and from JSON, for the journal file and for `GET /journal`.
public final class EntryCodec {

    private static final JournalEntry DEFAULTS =
            new JournalEntry(0, Instant.MIN, "", "", "", List.of(), "", 1, Map.of());

    private EntryCodec() {}

    /// Returns an entry as the journal file has it.
    public static Map<String, @Nullable Object> write(JournalEntry entry) {
        Map<String, @Nullable Object> fields = JsonBinding.write(entry);
        fields.put("at", entry.at().toString());
        fields.compute(
                "facts", (_, _) -> entry.facts().isEmpty() ? null : new TreeMap<>(entry.facts()));
        return fields;
    }

    /// Returns null for anything but an object with a valid time.
    public static @Nullable JournalEntry read(@Nullable Object tree) {
        JournalEntry entry = JsonBinding.readWithDefaults(tree, DEFAULTS);
        return entry.at().equals(DEFAULTS.at()) ? null : entry;
    }
}
