package io.tamada.simulator;

import io.tamada.ha.model.PendingRestart;
import io.tamada.pg.config.ConfigPlan;
import io.tamada.pg.config.ConfigPlan.Failure;
import io.tamada.pg.config.ConfigPlan.Selection;
import io.tamada.pg.config.ConfigPlan.Step;
import io.tamada.pg.server.StartRecord;
import io.tamada.pg.server.StartRecord.Fallback;
import io.tamada.pg.settings.ServerConfig;
import io.tamada.simulator.world.ConfigPort.Plan;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/// Mutants of [ConfigPlan].
final class ConfigMutants {

    private ConfigMutants() {}

    private static Variant mutant(String name, String sentence, Plan plan) {
        return ServerMutant.planted(name, sentence, port -> port.config().follow(plan));
    }

    static List<Variant> all() {
        return List.of(
                mutant(
                        "trial-ignored",
                        "a setting that has failed its trial is written",
                        new Plan() {
                            @Override
                            public Selection afterTrial(
                                    ServerConfig wanted,
                                    ServerConfig accepted,
                                    @Nullable StartRecord last) {
                                return ConfigPlan.afterTrial(wanted, wanted, last);
                            }
                        }),
                mutant(
                        "never-falls-back",
                        "a start is given up instead of falling back",
                        changingFallback(
                                (failures, _) -> new Step.GiveUp(failures.getLast().result()))),
                mutant(
                        "pending-counts-as-started",
                        "a value that waits for a restart is remembered as one that works",
                        new Plan() {
                            @Override
                            public ServerConfig inEffect(
                                    Selection written, PendingRestart pending) {
                                return ConfigPlan.inEffect(written, PendingRestart.NONE);
                            }
                        }),
                mutant(
                        "falls-back-at-once",
                        "one failed start restores the previous values",
                        new Plan() {
                            @Override
                            public Step afterFailure(
                                    List<Failure> failures,
                                    @Nullable StartRecord last,
                                    Set<String> startupOnly) {
                                List<Failure> more = new ArrayList<>(failures);
                                more.addFirst(failures.getFirst());
                                return ConfigPlan.afterFailure(more, last, startupOnly);
                            }
                        }),
                mutant(
                        "fallback-ends-archiving",
                        "a fallback restores archive_mode too",
                        changingFallback((_, fallback) -> {
                            Set<String> more = new TreeSet<>(fallback.settings());
                            more.add("archive_mode");
                            return new Step.FallBack(
                                    new Fallback(fallback.failed(), more, fallback.reason()));
                        })),
                mutant(
                        "fallback-never-ends",
                        "a fallback outlasts the correction of its setting",
                        new Plan() {
                            @Override
                            public Selection afterTrial(
                                    ServerConfig wanted,
                                    ServerConfig accepted,
                                    @Nullable StartRecord last) {
                                Fallback old = last == null ? null : last.fallback();
                                return ConfigPlan.afterTrial(
                                        wanted,
                                        accepted,
                                        last == null || old == null
                                                ? last
                                                : new StartRecord(
                                                        last.started(),
                                                        new Fallback(
                                                                accepted,
                                                                old.settings(),
                                                                old.reason())));
                            }
                        }));
    }

    private static Plan changingFallback(BiFunction<List<Failure>, Fallback, Step> change) {
        return new Plan() {
            @Override
            public Step afterFailure(
                    List<Failure> failures, @Nullable StartRecord last, Set<String> startupOnly) {
                Step step = ConfigPlan.afterFailure(failures, last, startupOnly);
                return step instanceof Step.FallBack(Fallback fallback)
                        ? change.apply(failures, fallback)
                        : step;
            }
        };
    }
}
