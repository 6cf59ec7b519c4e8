package io.tamada.ha.runtime;

import io.tamada.ha.HaEvent;
import io.tamada.ha.HaStatus;
import io.tamada.ha.model.ClusterSettings;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.policy.TaskView;
import io.tamada.ha.time.TimeSource;
import java.lang.System.Logger.Level;
import java.time.Instant;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Derives the events from each change of the status. Used only by the engine thread.
final class StatusEvents {

    private static final System.Logger LOG = System.getLogger("io.tamada.ha");

    private final TimeSource time;
    private final Events events;
    private HaStatus last;

    StatusEvents(TimeSource time, Events events, HaStatus first) {
        this.time = time;
        this.events = events;
        this.last = first;
    }

    void taskEnded(TaskView.Ended ended) {

        emit(
                new HaEvent.TaskEnded(
                        time.wall(), ended.task().title(), String.valueOf(ended.result())));
    }

    void cycleEnded(HaStatus now) {
        HaStatus before = last;
        Instant at = time.wall();

        if (before.state() != now.state()) {
            emit(new HaEvent.StateChanged(at, before.state(), now.state()));
        }
        if (!Objects.equals(leader(before), leader(now))) {
            emit(new HaEvent.LeaderChanged(at, leader(now)));
        }
        emitMemberEvents(at, before.view(), now.view());
        if (before.storeReachable() && !now.storeReachable()) {
            emit(new HaEvent.StoreSilent(at, now.decision()));
        }
        if (!before.storeReachable() && now.storeReachable()) {
            emit(new HaEvent.StoreBack(at));
        }
        ClusterSettings settings = now.settings();
        if (!before.settings().equals(settings)) {
            settings.problems().forEach(p -> LOG.log(Level.WARNING, "configuration: " + p));
            emit(new HaEvent.ConfigChanged(at, settings));
        }
        if (!before.rule().equals(now.rule())) {
            emit(new HaEvent.Decided(at, now.rule(), now.decision()));
        }
        last = now;
    }

    @SuppressWarnings("ReferenceEquality") // a fast path; distinct views are compared below
    private void emitMemberEvents(
            Instant at, @Nullable ClusterView before, @Nullable ClusterView now) {
        if (now == null || now == before) {
            return;
        }
        Map<MemberName, MemberStatus> known = before == null ? Map.of() : before.members();
        now.members()
                .forEach((name, member) -> {
                    MemberStatus last = known.get(name);
                    String state = stateWord(member);
                    if (last == null
                            || !last.role().equals(member.role())
                            || !stateWord(last).equals(state)) {
                        emit(new HaEvent.MemberChanged(at, name, member.role(), state));
                    }
                });
        known.keySet().stream()
                .filter(name -> !now.members().containsKey(name))
                .forEach(name -> emit(new HaEvent.MemberChanged(at, name, null, null)));
    }

    private static String stateWord(MemberStatus member) {
        String streaming = member.replicationState();
        return streaming == null || streaming.isEmpty() ? member.state() : streaming;
    }

    private static @Nullable MemberName leader(HaStatus s) {
        return s.view() == null ? null : s.view().leaderName();
    }

    private void emit(HaEvent event) {
        events.add(event);
        events.deliver();
    }
}
