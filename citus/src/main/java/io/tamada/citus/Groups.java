package io.tamada.citus;

import io.tamada.ha.dcs.DistributedConfigStore;
import io.tamada.ha.dcs.ReadResult;
import io.tamada.ha.dcs.Subscription;
import io.tamada.ha.dcs.WakeUps;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.Initialization;
import io.tamada.ha.time.Deadline;
import java.util.HashSet;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/// Reads the state of the other groups from the DCS. Each group has its own keys, so each is read
/// and watched separately.
///
/// Not thread-safe.
final class Groups implements AutoCloseable {

    private static final System.Logger LOG = System.getLogger(Groups.class.getName());

    /// The maximum number of unused group numbers between two groups. Groups are found by trying
    /// numbers, because the DCS cannot list them.
    private static final int GAP_MAX = 10;

    private final IntFunction<DistributedConfigStore> stores;
    private final Runnable leaderChanged;
    private final Map<Integer, Watched> watched = new TreeMap<>();

    /// The groups whose last read failed.
    private final Set<Integer> unreachable = new HashSet<>();

    /// The worker groups that the last reads found.
    private final Set<Integer> existing = new HashSet<>();

    private int lastProbed;

    private record Watched(DistributedConfigStore store, Subscription hints) {
        void close() {
            hints.close();
            store.close();
        }
    }

    Groups(IntFunction<DistributedConfigStore> stores, Runnable leaderChanged) {
        this.stores = stores;
        this.leaderChanged = leaderChanged;
    }

    /// Returns null if the group does not exist or the DCS is unreachable.
    @Nullable ClusterView readGroup(int number, Deadline by) throws InterruptedException {
        Watched group = watched.computeIfAbsent(number, this::open);
        return switch (group.store().read(by)) {
            case ReadResult.Seen(ClusterView view) -> {
                unreachable.remove(number);
                yield exists(view) ? view : null;
            }
            case ReadResult.Unknown(String problem) -> {
                if (unreachable.add(number)) {
                    LOG.log(
                            System.Logger.Level.WARNING,
                            "Citus: could not read group {0} from the DCS: {1}",
                            Integer.toString(number),
                            problem);
                }
                // Reopening the DCS client picks up a changed password.
                watched.remove(number);
                group.close();
                yield null;
            }
        };
    }

    private Watched open(int number) {
        DistributedConfigStore store = stores.apply(number);
        return new Watched(
                store,
                store.watch(hint -> {
                    if (hint == WakeUps.Hint.LEADER) {
                        leaderChanged.run();
                    }
                }));
    }

    private static boolean exists(ClusterView view) {
        return !view.members().isEmpty()
                || !(view.initialization() instanceof Initialization.Absent);
    }

    /// Reads the known groups. Also tries the number after each existing group, to discover new
    /// ones.
    Map<Integer, ClusterView> refreshAll(Set<Integer> known, Deadline by)
            throws InterruptedException {
        NavigableSet<Integer> numbers = new TreeSet<>(known);
        numbers.addAll(existing);
        numbers.add(Group.COORDINATOR + 1);
        Map<Integer, ClusterView> found = new TreeMap<>();
        for (Integer number = numbers.higher(Group.COORDINATOR);
                number != null;
                number = numbers.higher(number)) {
            ClusterView view = readGroup(number, by);
            if (view != null) {
                found.put(number, view);
                numbers.add(number + 1);
            }
        }
        // Close the DCS clients that are no longer needed. An event may name any number, and each
        // group that is read gets a client.
        for (Integer number : Set.copyOf(watched.keySet())) {
            if (!numbers.contains(number)) {
                Objects.requireNonNull(watched.remove(number)).close();
            }
        }
        unreachable.retainAll(numbers);
        existing.clear();
        existing.addAll(found.keySet());
        return found;
    }

    /// Looks for a group whose number follows a gap, because that group's event may have been lost.
    /// Each call tries one number, because a DCS client and a watch for every number would cost too
    /// much.
    void probe(Deadline by) throws InterruptedException {
        NavigableSet<Integer> unused = numbersAfter(Group.COORDINATOR);
        existing.forEach(number -> unused.addAll(numbersAfter(number)));
        unused.removeAll(watched.keySet());
        Integer next = unused.higher(lastProbed);
        lastProbed = next == null ? Group.COORDINATOR : next;
        if (next == null) {
            return;
        }
        try (DistributedConfigStore store = stores.apply(next)) {
            if (store.read(by) instanceof ReadResult.Seen(ClusterView view) && exists(view)) {
                existing.add(next);
                leaderChanged.run();
            }
        }
    }

    private static NavigableSet<Integer> numbersAfter(int group) {
        NavigableSet<Integer> numbers = new TreeSet<>();
        for (int gap = 0; gap <= GAP_MAX; gap++) {
            numbers.add(group + gap + 1);
        }
        return numbers;
    }

    @Override
    public void close() {
        watched.values().forEach(Watched::close);
        watched.clear();
    }
}
