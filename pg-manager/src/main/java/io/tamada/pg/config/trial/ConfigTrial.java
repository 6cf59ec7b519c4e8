package io.tamada.pg.config.trial;

import io.tamada.pg.config.file.ConfigFiles;
import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.hba.HbaRules;
import io.tamada.pg.os.CommandRunner;
import io.tamada.pg.settings.Binaries;
import io.tamada.pg.settings.ServerConfig;
import io.tamada.pg.settings.ServerSettings;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Decides which changes of a candidate configuration may be installed. It runs `postgres` a few
/// times, and changes nothing.
///
/// A change is rejected only if the last good configuration does not fail in the same way. So a
/// trial that cannot work on this host rejects nothing.
final class ConfigTrial {

    /// The settings that decide who can connect.
    private static final Set<String> ACCESS =
            Set.of(ServerConfig.HBA, "hba_file", "ssl", LockOuts.SOCKETS);

    private final ServerSettings settings;
    private final DataDirectory data;
    private final Binaries binaries;
    private final ConfigFiles files;
    private final CommandRunner runner = new CommandRunner();
    private final @Nullable ServerConfig lastGood;
    private final Supplier<List<String>> members;
    private final Map<ServerConfig, TrialOutcome> outcomes = new HashMap<>();
    private final Map<ServerConfig, Optional<String>> logins = new HashMap<>();

    /// @param lastGood the configuration whose values replace rejected changes; null if there is
    ///   none
    /// @param members returns the hosts of the other members
    ConfigTrial(
            ServerSettings settings,
            @Nullable ServerConfig lastGood,
            Supplier<List<String>> members) {
        this.settings = settings;
        data = new DataDirectory(settings.dataDir);
        binaries = new Binaries(() -> settings);
        files = new ConfigFiles(() -> settings, data);
        this.lastGood = lastGood;
        this.members = members;
    }

    ConfigTrialResult evaluate(CandidateConfig candidate) throws InterruptedException {
        List<String> corrections = new ArrayList<>(candidate.problems());
        ServerConfig valid = withValidValues(candidate, corrections);
        ServerConfig good = lastGood;
        List<ConfigTrialResult.RefusedCommand> commands =
                settings.trialStart
                        ? CommandTrial.refusals(data, files, candidate.commands())
                        : List.of();
        if (good == null || !settings.trialStart) {
            return new ConfigTrialResult(
                    valid,
                    valid,
                    corrections,
                    List.of(),
                    List.of(),
                    new TrialOutcome.NotRun(
                            good == null
                                    ? "the server has not run yet"
                                    : "postgresql.trial_start is off"),
                    commands);
        }
        List<ConfigTrialResult.Rejection> rejections =
                FailingChanges.find(
                        valid.changesFrom(good),
                        out -> rejectionReason(valid.with(out, good), good));
        ServerConfig accepted = valid;
        for (ConfigTrialResult.Rejection rejection : rejections) {
            accepted = accepted.with(rejection.settings(), good);
        }
        TrialOutcome outcome = outcome(accepted);
        if (outcome instanceof TrialOutcome.Passed passed) {
            for (String name : accepted.parameters().keySet()) {
                passed.warnings().stream()
                        .filter(warning -> warning.contains("\"" + name + "\""))
                        .forEach(warning ->
                                corrections.add(ServerConfig.paths(Set.of(name)) + ": " + warning));
            }
        }
        List<String> warnings =
                lockOuts(accepted, good).partial().stream()
                        .map(text -> "postgresql.pg_hba: " + text)
                        .toList();
        return new ConfigTrialResult(
                valid, accepted, corrections, rejections, warnings, outcome, commands);
    }

    /// Returns the candidate's configuration, with each invalid value replaced by the last good one
    /// if there is one.
    private ServerConfig withValidValues(CandidateConfig candidate, List<String> corrections)
            throws InterruptedException {
        Map<String, String> good = lastGood == null ? Map.of() : lastGood.parameters();
        Map<String, String> kept = new HashMap<>();
        candidate
                .invalidValues()
                .forEach((name, given) -> {
                    String value = good.get(name);
                    if (value != null) {
                        String path = ServerConfig.paths(Set.of(name));
                        kept.put(name, value);
                        corrections.removeIf(text -> text.startsWith(path + ":"));
                        corrections.add(path + ": '" + given + "' is not allowed: using " + value);
                    }
                });
        ServerConfig config = candidate.config().with(kept);
        return config.withOnly(
                new ParameterTrial(binaries).valid(config.parameters(), good, corrections));
    }

    private @Nullable String rejectionReason(ServerConfig config, ServerConfig good)
            throws InterruptedException {
        if (outcome(config) instanceof TrialOutcome.Failed failed
                && !failed.isSameFailure(outcome(good))) {
            return "PostgreSQL rejects it: " + failed.reason();
        }
        String violation = HostLimits.violation(data, config, config.changesFrom(good));
        if (violation == null
                && !Collections.disjoint(config.changesFrom(good), LoginTrial.NAMES)) {
            violation = loginFailure(config).orElse(null);
        }
        return violation != null ? violation : lockOuts(config, good).total();
    }

    private Optional<String> loginFailure(ServerConfig config) throws InterruptedException {
        if (!logins.containsKey(config)) {
            logins.put(config, Optional.ofNullable(LoginTrial.failure(settings, config)));
        }
        return logins.getOrDefault(config, Optional.empty());
    }

    private LockOuts lockOuts(ServerConfig config, ServerConfig good) throws InterruptedException {
        if (!changesAccess(config, good)) {
            return LockOuts.NONE;
        }
        List<String> hosts = new ArrayList<>(settings.connectAddress.hosts());
        hosts.addAll(members.get());
        return LockOuts.of(
                rules(good), rules(config), settings, hosts.stream().distinct().toList());
    }

    private static boolean changesAccess(ServerConfig config, ServerConfig good) {
        return !Collections.disjoint(config.changesFrom(good), ACCESS);
    }

    private LockOuts.Rules rules(ServerConfig config) throws InterruptedException {
        return new LockOuts.Rules(
                HbaRules.of(files.effectiveHba(config)),
                outcome(config) instanceof TrialOutcome.Passed passed && passed.tlsOff(),
                LockOuts.agentHost(
                        settings, config.parameters(), () -> files.effectiveHba(config)));
    }

    private TrialOutcome outcome(ServerConfig config) throws InterruptedException {
        TrialOutcome outcome = outcomes.get(config);
        if (outcome == null) {
            // The TLS state is needed only for the lock-out check, which compares the last good
            // configuration with one that changes access.
            boolean asksTls =
                    lastGood == null || config.equals(lastGood) || changesAccess(config, lastGood);
            outcome = TrialStart.run(settings, binaries.version(runner), config, asksTls);
            outcomes.put(config, outcome);
        }
        return outcome;
    }
}
