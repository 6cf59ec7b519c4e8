package io.tamada.ha.policy.questions.sync;

import io.tamada.ha.model.AlarmCode;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.Finding;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.PostgresState;
import io.tamada.ha.model.SlotFacts;
import io.tamada.ha.model.internal.SlotNames;
import io.tamada.ha.policy.Observation;
import io.tamada.ha.policy.StoreAnswer;
import io.tamada.ha.policy.questions.DecisionInput;
import io.tamada.ha.policy.state.SenderMemory;
import io.tamada.ha.policy.state.Streams;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Detects members whose `application_name` is used by another replication client.
///
/// PostgreSQL accepts a confirmation from any sender with a listed name. Such a member may lack
/// acknowledged commits, so it cannot be a synchronous standby.
public final class ApplicationNameConflicts {

    /// How long a member has to publish that it is streaming, in addition to one cycle.
    private static final Duration GRACE = Duration.ofSeconds(3);

    private ApplicationNameConflicts() {}

    /// Updates the evidence from this observation.
    public static SenderMemory updatedMemory(
            Observation seen, ClusterView view, SenderMemory before) {
        if (before.equals(SenderMemory.NONE)
                && !(seen.postgres() instanceof LocalPostgres.Primary
                        && seen.settings().replication().isSynchronous())) {
            return before;
        }
        Map<MemberName, Long> denied = new HashMap<>();
        Map<MemberName, Long> duplicate = new HashMap<>();
        for (MemberName name : names(view)) {
            long senders = senders(seen, name);
            Long last = senders > 1 ? Long.valueOf(seen.now()) : before.duplicateAt().get(name);
            // Without slots, only the member key shows whether the remaining sender is the member,
            // and that key may be one ttl old.
            boolean counts = senders > 1 || (senders > 0 && !seen.settings().useSlots());
            if (last != null
                    && counts
                    && seen.now() - last < seen.settings().timings().ttl().toNanos()) {
                duplicate.put(name, last);
            }
            if (senders > 0 && (reportsNotStreaming(view.member(name)) || isSlotIdle(seen, name))) {
                denied.put(name, before.deniedSince().getOrDefault(name, seen.now()));
            }
        }
        return new SenderMemory(denied, duplicate);
    }

    /// Returns the names that another client uses or may be using.
    public static Set<MemberName> of(Observation seen, ClusterView view, SenderMemory memory) {
        Set<MemberName> found = persistentConflicts(seen, memory);
        names(view).stream()
                .filter(name -> senders(seen, name) > 0 && isSlotIdle(seen, name))
                .forEach(found::add);
        return found;
    }

    /// Returns the names whose conflict has lasted long enough for an alarm. A single probe can see
    /// a new sender before its slot is active.
    private static Set<MemberName> persistentConflicts(Observation seen, SenderMemory memory) {
        Set<MemberName> found = new TreeSet<>(memory.duplicateAt().keySet());
        long grace = GRACE.plus(seen.settings().timings().loopWait()).toNanos();
        Streams streams = seen.memory().replication().streams();
        memory.deniedSince()
                .forEach((name, since) -> {
                    // A host that fails before it reports its stream also leaves a sender, but that
                    // one holds the slot and confirms nothing.
                    boolean other = streams.acknowledges(name.value()) || isSlotIdle(seen, name);
                    if (other && seen.now() - since >= grace) {
                        found.add(name);
                    }
                });
        return found;
    }

    /// Returns the members that must not become or remain synchronous. Without slots, a new one
    /// must first publish that it is streaming.
    static Set<MemberName> excluded(DecisionInput k, ClusterView view) {
        Set<MemberName> excluded = of(k.seen(), view, k.memory().replication().senders());
        if (!k.seen().settings().useSlots()) {
            k.memory().replication().senders().deniedSince().keySet().stream()
                    .filter(name -> !view.sync().value().lists(name))
                    .forEach(excluded::add);
        }
        return excluded;
    }

    /// @return null if no name conflict is detected
    public static @Nullable Finding problem(Observation seen, SenderMemory memory) {
        Set<MemberName> names =
                seen.store() instanceof StoreAnswer.Seen
                                && seen.settings().replication().isSynchronous()
                        ? persistentConflicts(seen, memory)
                        : new TreeSet<>();
        names.removeIf(name -> isStartingFromItsSlot(seen, memory, name));
        return names.isEmpty()
                ? null
                : AlarmCode.APPLICATION_NAME_IN_USE.finding(
                        "another client replicates under the application_name of "
                                + names
                                + ", or that member does not report that it streams, so it cannot be a synchronous standby",
                        "check that member's alarms; if it has none, find the client in pg_stat_replication and rename it");
    }

    /// Whether the only sender probably serves the member itself. A standby streams WAL before it
    /// accepts connections, and its agent cannot see that yet.
    private static boolean isStartingFromItsSlot(
            Observation seen, SenderMemory memory, MemberName name) {
        MemberStatus member = seen.viewOrEmpty().member(name);
        SlotFacts slot = slot(seen, name);
        return member != null
                && member.state().equals(PostgresState.STARTING.text())
                && !memory.duplicateAt().containsKey(name)
                && slot != null
                && slot.active();
    }

    private static Set<MemberName> names(ClusterView view) {
        Set<MemberName> names = new TreeSet<>(view.members().keySet());
        names.addAll(view.sync().value().standbys());
        return names;
    }

    /// Counts the WAL senders with the member's name. This includes senders in `catchup` state,
    /// which may confirm commits before the next probe.
    private static long senders(Observation seen, MemberName name) {
        if (!(seen.postgres() instanceof LocalPostgres.Primary p)
                || name.equals(seen.me().name())) {
            return 0;
        }
        return p.server().senders().stream()
                .filter(s -> s.applicationName().equalsIgnoreCase(name.value()))
                .filter(s -> s.isStreaming() || s.state().equals("catchup"))
                .count();
    }

    private static boolean isSlotIdle(Observation seen, MemberName name) {
        SlotFacts slot = slot(seen, name);
        return slot != null && !slot.active();
    }

    private static @Nullable SlotFacts slot(Observation seen, MemberName name) {
        LocalPostgres.Server server = seen.postgres().running();
        return server == null || !seen.settings().useSlots()
                ? null
                : server.slots().get(SlotNames.of(name));
    }

    /// Whether the member key says that the member is not streaming. Patroni before 3.0.3 publishes
    /// no replication state, so a missing state means nothing for a Patroni member.
    private static boolean reportsNotStreaming(@Nullable MemberStatus member) {
        return member != null
                && !"streaming".equals(member.replicationState())
                && (member.software() != null || member.replicationState() != null);
    }
}
