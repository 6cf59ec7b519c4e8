package io.tamada.rest.format;

import io.tamada.dcs.Json;
import io.tamada.dcs.internal.Timestamps;
import io.tamada.ha.HaEvent;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Formats an event as a server-sent event: its type, and its data as one line of JSON. Has no side
/// effects.
public final class EventText {

    private EventText() {}

    public static String of(HaEvent event) {
        return switch (event) {
            case HaEvent.RoleChanged e ->
                    text("role", e, "before", e.before().text(), "after", e.after().text());
            case HaEvent.StateChanged e ->
                    text("state", e, "before", e.before().text(), "after", e.after().text());
            case HaEvent.LeaderChanged e ->
                    text("leader", e, "leader", Objects.toString(e.leader(), null));
            case HaEvent.LeaseAcquired e -> text("lease-acquired", e);
            case HaEvent.LeaseLost e -> text("lease-lost", e, "why", e.why());
            case HaEvent.TaskEnded e ->
                    text("task-ended", e, "task", e.title(), "result", e.result());
            case HaEvent.Decided e ->
                    text("decision", e, "rule", e.rule(), "decision", e.decision());
            case HaEvent.ConfigChanged e -> text("config", e, "paused", e.settings().paused());
            case HaEvent.MemberChanged e ->
                    text(
                            "member",
                            e,
                            "name",
                            e.name().value(),
                            "role",
                            e.role(),
                            "state",
                            e.state());
            case HaEvent.StoreSilent e -> text("store-silent", e, "problem", e.problem());
            case HaEvent.StoreBack e -> text("store-back", e);
        };
    }

    /// @param fields the names and values of the fields that follow `at`, alternately
    private static String text(String kind, HaEvent event, @Nullable Object... fields) {
        Map<String, @Nullable Object> data = new LinkedHashMap<>();
        data.put("at", Timestamps.iso(event.at()));
        for (int i = 0; i < fields.length; i += 2) {
            data.put(String.valueOf(fields[i]), fields[i + 1]);
        }
        return "event: " + kind + "\ndata: " + Json.spaced(data) + "\n\n";
    }
}
