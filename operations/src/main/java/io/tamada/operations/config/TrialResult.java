package io.tamada.operations.config;

import io.tamada.dcs.Json;
import io.tamada.dcs.JsonException;
import io.tamada.ha.model.MemberStatus;
import io.tamada.operations.protocol.ErrorCode;
import io.tamada.operations.protocol.JsonBinding;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/// A member's response to `POST /config-check`.
///
/// @param status 0 without a response
/// @param wasTried whether the member has tried the configuration
/// @param answer empty unless it has
/// @param details describes a failure for the operator
public record TrialResult(
        MemberStatus member, int status, boolean wasTried, TrialAnswer answer, String details) {

    /// How long a member may take for a trial.
    public static final Duration TIMEOUT = Duration.ofSeconds(30);

    public static TrialResult of(MemberStatus member, int status, String body, String details) {
        try {
            if (status == 200
                    && Json.parse(body) instanceof Map<?, ?> answer
                    && answer.containsKey("rejected")) {
                return new TrialResult(
                        member,
                        status,
                        true,
                        JsonBinding.readWithDefaults(answer, TrialAnswer.NONE),
                        details);
            }
        } catch (JsonException _) {
            // A response that is not JSON means that the member has not tried the configuration.
        }
        return new TrialResult(member, status, false, TrialAnswer.NONE, details);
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
}
