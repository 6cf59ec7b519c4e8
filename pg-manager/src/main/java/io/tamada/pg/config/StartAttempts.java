package io.tamada.pg.config;

import io.tamada.ha.port.TaskResult;
import io.tamada.pg.format.Programs;
import io.tamada.pg.server.StartRecord;
import io.tamada.pg.server.StartRecord.Fallback;
import io.tamada.pg.settings.ServerConfig;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;

/// Runs the attempts of one start, as [ConfigPlan] decides.
final class StartAttempts {

    private static final System.Logger LOG = System.getLogger(Configuration.class.getName());

    private final LastGoodConfig lastGood;
    private final Programs programs;
    private final BooleanSupplier bootstrapping;

    StartAttempts(LastGoodConfig lastGood, Programs programs, BooleanSupplier bootstrapping) {
        this.lastGood = lastGood;
        this.programs = programs;
        this.bootstrapping = bootstrapping;
    }

    TaskResult run(Configuration.Start start) throws InterruptedException {
        List<ConfigPlan.Failure> failures = new ArrayList<>();
        TaskResult result = start.attempt();
        while (result instanceof TaskResult.Failed failed) {
            failures.add(new ConfigPlan.Failure(lastGood.installed(), failed));
            StartRecord last = bootstrapping.getAsBoolean() ? null : lastGood.record();
            switch (ConfigPlan.afterFailure(failures, last, programs.startupParameters())) {
                case ConfigPlan.Step.Repeat() -> result = start.attempt();
                case ConfigPlan.Step.FallBack(Fallback fallback) ->
                        result = attemptWith(fallback, start);
                case ConfigPlan.Step.GiveUp(TaskResult.Failed reported) -> {
                    return reported;
                }
            }
        }
        return result;
    }

    /// Attempts a start with a fallback, which is kept only if the attempt does not fail.
    private TaskResult attemptWith(Fallback fallback, Configuration.Start start)
            throws InterruptedException {
        LOG.log(
                System.Logger.Level.WARNING,
                "Starting again with the previous values of {0}, because {1}",
                ServerConfig.paths(fallback.settings()),
                fallback.reason());
        Fallback before = lastGood.fallback();
        TaskResult result = null;
        try {
            lastGood.setFallback(fallback);
            result = start.attempt();
            return result;
        } finally {
            if (result == null || result instanceof TaskResult.Failed) {
                lastGood.setFallback(before);
            }
        }
    }
}
