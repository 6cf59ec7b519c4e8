package io.tamada.client.internal;

import io.tamada.client.OperationResult;
import io.tamada.client.Outcome;
import io.tamada.ha.dcs.DcsEntry;
import io.tamada.ha.dcs.Precondition;
import io.tamada.ha.dcs.WriteResult;
import io.tamada.ha.model.ClusterSettings;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.Versioned;
import java.util.List;
import java.util.function.UnaryOperator;

/// Changes the dynamic configuration, unless somebody else does at the same time.
public record ConfigEdit(ClusterDcs dcs) {

    /// @throws InvalidRequest when the cluster has none
    public Versioned<ConfigDocument> read() {
        Versioned<ConfigDocument> stored = dcs.look().view().config();
        if (stored == null) {
            throw new InvalidRequest("The config key does not exist in the cluster " + dcs.name());
        }
        return stored;
    }

    /// The values that members will not understand and that were not there before.
    public static List<String> newProblems(ConfigDocument before, ConfigDocument after) {
        List<String> known = ClusterSettings.of(before).problems();
        return ClusterSettings.of(after).problems().stream()
                .filter(problem -> !known.contains(problem))
                .toList();
    }

    public OperationResult apply(UnaryOperator<ConfigDocument> change) {
        Versioned<ConfigDocument> stored = read();
        ConfigDocument after = change.apply(stored.value());
        List<String> problems = newProblems(stored.value(), after);
        if (!problems.isEmpty()) {
            throw new InvalidRequest(String.join("; ", problems));
        }
        return after.equals(stored.value())
                ? new OperationResult(Outcome.DONE, "Not changed")
                : write(stored, after);
    }

    public OperationResult write(Versioned<ConfigDocument> stored, ConfigDocument after) {
        return switch (dcs.write(new DcsEntry.Config(after), Precondition.at(stored.revision()))) {
            case WriteResult.Applied _ ->
                    new OperationResult(Outcome.DONE, "Configuration changed");
            case WriteResult.Refused(String reason) ->
                    new OperationResult(
                            Outcome.REFUSED,
                            "Config modification aborted due to concurrent changes (%s)"
                                    .formatted(reason));
            case WriteResult.Unknown(String problem) ->
                    new OperationResult(
                            Outcome.UNKNOWN,
                            "The store did not confirm the change (%s): look with 'show-config' whether it was made"
                                    .formatted(problem));
        };
    }
}
