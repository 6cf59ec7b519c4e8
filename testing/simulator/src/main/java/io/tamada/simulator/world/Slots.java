package io.tamada.simulator.world;

import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.SlotFacts;
import io.tamada.ha.model.internal.SlotNames;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The replication slots of a server that has data, and what PostgreSQL does with them.
///
/// They retain WAL from the checkpoints of a [WalDisk], and catalog rows from vacuum. A fault that
/// removes WAL ignores them.
public record Slots(World world, PostgresServer server) {

    /// `max_replication_slots`.
    static final int MAX = 10;

    private Map<String, Slot> all() {
        return server.data().slots;
    }

    public @Nullable Slot get(String name) {
        return all().get(name);
    }

    /// Returns `pg_replication_slots`.
    Map<String, SlotFacts> facts() {
        server.followers().forEach(this::confirm);
        Map<String, SlotFacts> facts = new TreeMap<>();
        all().forEach((name, slot) ->
                facts.put(
                        name,
                        new SlotFacts(
                                slot.isLogical(),
                                isActive(name),
                                Lsn.of(slot.position()),
                                slot.isLogical() ? Subscriber.DATABASE : null,
                                slot.isLogical() ? Subscriber.PLUGIN : null,
                                slot.xmin(),
                                false,
                                false,
                                isInvalidated(slot),
                                false)));
        return facts;
    }

    private static String slotOf(Replication stream) {
        return SlotNames.of(MemberName.of(stream.standbyName()));
    }

    private List<Replication> senders(String name) {
        return server.followers().stream().filter(r -> slotOf(r).equals(name)).toList();
    }

    private boolean isActive(String name) {
        Subscriber subscriber = world.subscriber();
        return !senders(name).isEmpty() || (subscriber != null && subscriber.holds(server, name));
    }

    /// Returns the flushed position of a primary, or the replayed one of a standby.
    private long end() {
        return server.data().standbySignal ? server.replay().position() : server.data().position;
    }

    /// A slot keeps the last flush position that its standby has reported.
    void confirm(Replication stream) {
        all().computeIfPresent(slotOf(stream), (_, slot) -> slot.reported(stream.confirmed()));
    }

    /// Takes a standby's `hot_standby_feedback`, which covers all of its own slots.
    void takeFeedback(Replication stream) {
        Slots theirs = stream.standby.slots();
        boolean on = stream.standby.data().feedback;
        all().computeIfPresent(
                        slotOf(stream),
                        (_, slot) -> slot.withFeedback(on, on ? theirs.catalogXmin() : null));
    }

    /// Returns the oldest transaction whose catalog rows a valid slot needs; null if none.
    private @Nullable Long catalogXmin() {
        return all().values().stream()
                .filter(slot -> !isInvalidated(slot))
                .map(Slot::catalogXmin)
                .filter(Objects::nonNull)
                .min(Long::compare)
                .orElse(null);
    }

    /// Returns the start of the WAL that valid slots need, or `limit` if that is earlier.
    long oldestWal(long limit) {
        return all().values().stream()
                .filter(slot -> !isInvalidated(slot))
                .mapToLong(Slot::restart)
                .reduce(limit, Math::min);
    }

    /// Removes the catalog rows that no slot of this primary needs.
    void vacuum() {
        DataDirectory data = server.data();
        long horizon = Objects.requireNonNullElse(catalogXmin(), data.position);
        server.writeUncommitted(PostgresServer.CHECKPOINT_BYTES);
        data.branch.vacuum(data.position, horizon);
    }

    /// Whether vacuum has removed catalog rows that a logical slot needs.
    public boolean lacksRows(Slot slot) {
        return lacksRowsAfter(slot, -1);
    }

    /// A standby invalidates a slot when it replays the removal of its rows. It does not notice a
    /// removal from before it had the slot.
    public boolean isInvalidated(Slot slot) {
        return lacksRowsAfter(slot, slot.since());
    }

    private boolean lacksRowsAfter(Slot slot, long position) {
        Long needed = slot.isLogical() ? slot.catalogXmin() : null;
        Map.Entry<Long, Long> last = needed == null ? null : server.data().branch.lastVacuum(end());
        return needed != null
                && last != null
                && last.getKey() > position
                && last.getValue() > needed;
    }

    boolean lacksWal(Slot slot) {
        return slot.restart() < server.data().oldest;
    }

    /// Whether a standby's feedback retains the catalog rows of a logical slot.
    public boolean retainsRowsOf(Slot logical) {
        return all().values().stream()
                .anyMatch(slot ->
                        !slot.isLogical()
                                && slot.catalogXmin() != null
                                && slot.catalogXmin()
                                        <= Objects.requireNonNull(logical.catalogXmin()));
    }

    /// A physical slot begins at the redo point, and a logical one at the end of the WAL.
    ///
    /// @return false if the name is in use or there is no room
    boolean create(String name, boolean logical) {
        WalDisk disk = server.walDisk();
        long position = server.data().position;
        Slot slot =
                logical
                        ? Slot.logical(position)
                        : Slot.physical(disk == null ? position : disk.redo());
        return all().size() < MAX && all().putIfAbsent(name, slot) == null;
    }

    /// Moves an inactive slot, at most to the end of the flushed or replayed WAL.
    void advance(String name, Lsn target) {
        if (!isActive(name)) {
            all().computeIfPresent(
                            name, (_, slot) -> slot.advanced(Math.min(target.value(), end())));
        }
    }

    /// Returns the name if the slot was dropped. An active slot stays.
    List<String> drop(String name) {
        if (isActive(name) || !all().containsKey(name)) {
            return List.of();
        }
        server.machine().oracle().droppingSlot(server, name);
        all().remove(name);
        return List.of(name);
    }

    /// Returns the standbys whose WAL senders were ended.
    List<String> endSenders(String name) {
        List<Replication> senders = senders(name);
        senders.forEach(Replication::closeAtSource);
        return senders.stream().map(Replication::standbyName).toList();
    }
}
