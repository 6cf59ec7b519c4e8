package io.tamada.dcs;

import io.tamada.dcs.KeyValueStore.Entry;
import io.tamada.dcs.KeyValueStore.Range;
import io.tamada.ha.dcs.DcsKey;
import io.tamada.ha.dcs.Precondition;
import io.tamada.ha.dcs.WriteResult;
import io.tamada.ha.time.Deadline;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// Overwrites the keys in which a leader leaves its state for the next election.
///
/// A request that has timed out can arrive much later, and would then erase a later leader's
/// position and its reserved timeline. Each request therefore names the revision that this client
/// saw last. If that is outdated, the key is read and written again until the deadline, so the last
/// caller still wins.
final class LeaderWrites {

    private static final Set<String> KEYS =
            Set.of(KeyPaths.key(DcsKey.STATUS), KeyPaths.key(DcsKey.HISTORY));

    private final KeyValueStore store;
    private final Map<String, Precondition> unchanged = new ConcurrentHashMap<>();

    LeaderWrites(KeyValueStore store) {
        this.store = store;
    }

    static boolean covers(String key) {
        return KEYS.contains(key);
    }

    /// Takes note of the result of a read.
    void seen(List<Entry> entries) {
        for (String key : KEYS) {
            unchanged.put(
                    key,
                    entries.stream()
                            .filter(entry -> entry.key().equals(key))
                            .findFirst()
                            .map(entry -> Precondition.at(entry.revision()))
                            .orElse(Precondition.absent()));
        }
    }

    WriteResult overwrite(String key, String text, Deadline by) throws InterruptedException {
        while (true) {
            Precondition when = unchanged.getOrDefault(key, Precondition.absent());
            WriteResult result = store.put(key, text, when, null, by);
            if (result instanceof WriteResult.Applied applied) {
                unchanged.put(key, Precondition.at(applied.revision()));
            }
            if (!(result instanceof WriteResult.Refused)
                    || !(store.range(by) instanceof Range.Seen(List<Entry> entries))) {
                return result;
            }
            seen(entries);
            // With the same revision, the DCS has refused the write for another reason.
            if (when.equals(unchanged.get(key)) || by.hasPassed()) {
                return result;
            }
        }
    }
}
