package io.tamada.ha.model;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The timeline history of the cluster: one entry per timeline switch, oldest first.
///
/// It is stored in the `/history` key, which the primary rebuilds from PostgreSQL's history file.
public record TimelineHistory(List<Switch> switches) {

    /// A timeline switch.
    ///
    /// @param parent the timeline that ended
    /// @param at the position at which it ended
    /// @param reason PostgreSQL's reason, for example `no recovery target specified`
    /// @param time the time of the switch in ISO 8601, as published; null in old entries
    /// @param newLeader the promoted member; null in old entries
    public record Switch(
            Timeline parent,
            Lsn at,
            String reason,
            @Nullable String time,
            @Nullable String newLeader) {

        public boolean isComplete() {
            return time != null && newLeader != null;
        }
    }

    public static final TimelineHistory EMPTY = new TimelineHistory(List.of());

    public TimelineHistory {
        switches = List.copyOf(switches);
    }

    /// Returns the current timeline according to this history: the last ended timeline plus one.
    public Timeline current() {
        return switches.isEmpty() ? Timeline.FIRST : Timeline.of(last().parent().value() + 1);
    }

    /// Returns this history with each timeline ending where the WAL really leaves it.
    ///
    /// A recovery that follows a later timeline, but ends before that timeline begins, still
    /// records it as the parent of the new one. The switch points in the history file then
    /// decrease. PostgreSQL assigns a position to the latest timeline that begins at or before it,
    /// so a timeline ends no later than any that follows. The stored and published history keeps
    /// the positions from the file.
    public TimelineHistory effective() {
        List<Switch> ends = new ArrayList<>(switches);
        for (int i = ends.size() - 2; i >= 0; i--) {
            Switch end = ends.get(i);
            Lsn limit = ends.get(i + 1).at();
            if (end.at().isAfter(limit)) {
                ends.set(
                        i,
                        new Switch(end.parent(), limit, end.reason(), end.time(), end.newLeader()));
            }
        }
        return new TimelineHistory(ends);
    }

    public Switch last() {
        return switches.getLast();
    }

    public boolean isEmpty() {
        return switches.isEmpty();
    }
}
