package io.tamada.dcs;

import io.tamada.dcs.KeyValueStore.Entry;
import io.tamada.dcs.KeyValueStore.Range;
import io.tamada.dcs.codec.ClusterCodec;
import io.tamada.ha.dcs.DcsKey;
import io.tamada.ha.dcs.Precondition;
import io.tamada.ha.dcs.WriteResult;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.time.Deadline;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// Overwrites `status` and `history`, the keys in which a leader stores its state for the next
/// election.
///
/// A request that has timed out can arrive much later, and would then erase a later leader's
/// position and its reserved timeline. Each write is therefore conditional on the revision that
/// this client saw last. If that revision is outdated, the key is read and written again until the
/// deadline, so the last caller still wins. A client that has lost the leader key does not retry:
/// its write could erase its successor's state, or hide that the other keys were restored from a
/// backup.
///
/// [KeyValueDcs] uses this class, and so does a backend that is not built on [KeyValueDcs].
public final class LeaderWrites {

    /// Reads all keys of the cluster, like [KeyValueStore#range].
    @FunctionalInterface
    public interface Read {
        Range range(Deadline by) throws InterruptedException;
    }

    /// Writes a key that does not expire, like [KeyValueStore#put].
    @FunctionalInterface
    public interface Write {
        WriteResult put(String key, String text, Precondition when, Deadline by)
                throws InterruptedException;
    }

    private static final Set<String> KEYS =
            Set.of(KeyPaths.key(DcsKey.STATUS), KeyPaths.key(DcsKey.HISTORY));

    private final Read read;
    private final Write write;
    private final Map<String, Precondition> preconditions = new ConcurrentHashMap<>();
    private volatile @Nullable MemberName holder;

    public LeaderWrites(Read read, Write write) {
        this.read = read;
        this.write = write;
    }

    /// Whether this write must be made with [#overwrite].
    public static boolean covers(String key, Precondition when) {
        return when instanceof Precondition.Whatever && KEYS.contains(key);
    }

    /// Records that this client has acquired the leader key, or is about to release it.
    ///
    /// @param member the member for which the key was acquired; null for a release
    public void leadsAs(@Nullable MemberName member) {
        holder = member;
    }

    private boolean hasLostKey(List<Entry> entries) {
        MemberName member = holder;
        return member != null
                && entries.stream()
                        .filter(entry -> entry.key().equals(KeyPaths.key(DcsKey.LEADER)))
                        .noneMatch(entry -> member.equals(ClusterCodec.name(entry.value())));
    }

    /// Records the revisions from a read, unless this client was the leader and has lost the key.
    public void seen(List<Entry> entries) {
        if (hasLostKey(entries)) {
            return;
        }
        for (String key : KEYS) {
            preconditions.put(
                    key,
                    entries.stream()
                            .filter(entry -> entry.key().equals(key))
                            .findFirst()
                            .map(entry -> Precondition.at(entry.revision()))
                            .orElse(Precondition.absent()));
        }
    }

    /// Writes the key, or refuses if another leader may have written it since.
    public WriteResult overwrite(String key, String text, Deadline by) throws InterruptedException {
        while (true) {
            Precondition when = preconditions.getOrDefault(key, Precondition.absent());
            WriteResult result = write.put(key, text, when, by);
            if (result instanceof WriteResult.Applied applied) {
                preconditions.put(key, Precondition.at(applied.revision()));
            }
            if (!(result instanceof WriteResult.Refused)
                    || !(read.range(by) instanceof Range.Seen(List<Entry> entries))) {
                return result;
            }
            seen(entries);
            // With the same revision, the write would be refused again.
            if (when.equals(preconditions.get(key)) || by.hasPassed()) {
                return result;
            }
        }
    }
}
