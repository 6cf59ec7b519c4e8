package io.tamada.operations.config;

import io.tamada.ha.model.PendingRestart;
import java.util.List;
import java.util.Map;

/// The response to `POST /config-check`. `ConfigService.Check` of the REST API explains the lists.
///
/// @param restart the changes that need a restart, by parameter
/// @param restartOrder `standbys` and `primary`, in the order of their restarts
public record TrialAnswer(
        List<String> problems,
        List<String> notes,
        List<String> rejected,
        List<String> alreadyRejected,
        List<String> warnings,
        List<String> overridden,
        Map<String, PendingRestart.Change> restart,
        List<String> restartOrder) {

    static final TrialAnswer NONE =
            new TrialAnswer(
                    List.of(), List.of(), List.of(), List.of(), List.of(), List.of(), Map.of(),
                    List.of());
}
