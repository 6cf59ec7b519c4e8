package io.tamada.pg.config.trial;

import io.tamada.ha.model.ClusterSettings;
import io.tamada.ha.model.MemberRole;
import io.tamada.ha.model.internal.Values;
import io.tamada.pg.internal.ControlledParameter;
import io.tamada.pg.settings.Parameters;
import io.tamada.pg.settings.RecoverySettings;
import io.tamada.pg.settings.ServerConfig;
import io.tamada.pg.settings.ServerSettings;
import io.tamada.pg.sql.PgVersion;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/// A configuration that the user wants, before any trial.
///
/// @param problems messages about values that were already changed or ignored
/// @param invalidValues the invalid values of cluster-wide parameters, by name; `config` has the
///   defaults instead
/// @param commands the recovery settings that a [CommandTrial] tries
record CandidateConfig(
        ServerConfig config,
        List<String> problems,
        Map<String, String> invalidValues,
        Map<String, String> commands) {

    static CandidateConfig of(
            ServerSettings settings, ClusterSettings cluster, PgVersion version, MemberRole role) {
        Parameters parameters = Parameters.configured(settings, version, role);
        Map<String, String> unusable = new TreeMap<>();
        cluster.document()
                .section("postgresql", "parameters")
                .root()
                .forEach((name, value) -> {
                    ControlledParameter controlled = ControlledParameter.named(name);
                    String given = String.valueOf(value);
                    if (value != null
                            && controlled != null
                            && controlled.defaultValue.equals(parameters.values().get(name))
                            && (controlled.problem(given) != null
                                    || isOtherNumber(given, controlled.defaultValue))) {
                        unusable.put(name.toLowerCase(Locale.ROOT), given);
                    }
                });
        return new CandidateConfig(
                ServerConfig.of(parameters, settings, version, role),
                parameters.problems(),
                unusable,
                RecoverySettings.commands(settings, cluster));
    }

    private static boolean isOtherNumber(String one, String other) {
        return Values.integer(one).isPresent()
                && Values.integer(other).isPresent()
                && !Values.integer(one).equals(Values.integer(other));
    }
}
