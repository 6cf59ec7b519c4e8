package io.tamada.pg.config.trial;

import io.tamada.ha.model.MemberRole;
import io.tamada.pg.instance.PostgresInstance;
import io.tamada.pg.settings.Parameters;
import io.tamada.pg.settings.ServerConfig;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// Tries a member's configuration with the binaries of another PostgreSQL version.
public final class OtherVersion {

    /// @param corrections the parameters that the agent would drop or change, with the reasons
    /// @param failures why the server would not start, or why that could not be tried
    public record Findings(List<String> corrections, List<String> failures) {}

    private OtherVersion() {}

    /// Includes the base file and `postgresql.auto.conf` as they are now. Changes nothing.
    public static Findings trial(PostgresInstance instance, Path binDir, MemberRole role)
            throws InterruptedException {
        PostgresInstance other = instance.with(instance.settings.withBinDir(binDir));
        Parameters wanted =
                Parameters.configured(other.settings, other.binaries.version(other.runner), role);
        List<String> corrections = new ArrayList<>(wanted.problems());
        Map<String, String> valid =
                new ParameterTrial(other.binaries).valid(wanted.values(), Map.of(), corrections);
        ServerConfig config = ServerConfig.of(wanted, other.settings, role).withOnly(valid);
        return new Findings(
                corrections,
                switch (TrialStart.run(other, config)) {
                    case TrialOutcome.Passed _ -> List.of();
                    case TrialOutcome.Failed(String reason) -> List.of(reason);
                    case TrialOutcome.NotRun(String problem) ->
                            List.of("could not try a start: " + problem);
                });
    }
}
