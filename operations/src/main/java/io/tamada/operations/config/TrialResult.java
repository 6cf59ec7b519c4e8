package io.tamada.operations.config;

import io.tamada.dcs.Json;
import io.tamada.dcs.JsonException;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.PendingRestart;
import io.tamada.operations.protocol.ErrorCode;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A member's response to `POST /config-check`.
///
/// @param status 0 without a response
/// @param answer empty unless the member has tried the configuration
/// @param details describes a failure for the operator
public record TrialResult(MemberStatus member, int status, Map<?, ?> answer, String details) {

    /// How long a member may take for a trial.
    public static final Duration TIMEOUT = Duration.ofSeconds(30);

    public static TrialResult of(MemberStatus member, int status, String body, String details) {
        try {
            if (status == 200
                    && Json.parse(body) instanceof Map<?, ?> answer
                    && answer.containsKey("rejected")) {
                return new TrialResult(member, status, answer, details);
            }
        } catch (JsonException _) {
            // A response that is not JSON means that the member has not tried the configuration.
        }
        return new TrialResult(member, status, Map.of(), details);
    }

    boolean wasTried() {
        return !answer.isEmpty();
    }

    /// Whether a Tamada member denied access. A denial by Patroni is ignored, because Patroni
    /// cannot try a configuration with any credentials.
    boolean wasDenied() {
        return ErrorCode.ofStatus(status) == ErrorCode.ACCESS_DENIED && member.software() != null;
    }

    String whyNotTried() {
        if (member.software() == null) {
            return "Patroni cannot try a configuration, and applies it even if it is faulty";
        }
        return List.of(404, 405, 501).contains(status)
                ? member.software() + " cannot try a configuration"
                : details;
    }

    /// Returns one of the lists of the answer; an empty one if it is missing.
    public List<String> texts(String field) {
        return answer.get(field) instanceof List<?> items
                ? items.stream().map(String::valueOf).toList()
                : List.of();
    }

    PendingRestart restart() {
        return pendingRestart(answer.get("restart"));
    }

    /// Reads changes in the form of `pending_restart_reason`.
    public static PendingRestart pendingRestart(@Nullable Object reasons) {
        Map<String, PendingRestart.Change> changes = new HashMap<>();
        if (reasons instanceof Map<?, ?> all) {
            all.forEach((name, value) -> {
                if (value instanceof Map<?, ?> change) {
                    changes.put(
                            String.valueOf(name),
                            new PendingRestart.Change(
                                    Objects.toString(change.get("old_value"), "?"),
                                    Objects.toString(change.get("new_value"), "?")));
                }
            });
        }
        return new PendingRestart(changes);
    }
}
