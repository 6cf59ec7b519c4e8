package io.tamada.simulator;

import io.tamada.ha.model.DataFacts;
import io.tamada.ha.policy.Observation;
import io.tamada.ha.policy.Step;
import io.tamada.ha.port.PostgresControl;
import io.tamada.ha.port.PostgresFacts;
import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.port.TaskProgress;
import io.tamada.ha.port.TaskResult;
import io.tamada.ha.port.internal.ForwardingPostgresControl;
import java.util.function.Function;

/// Members that, like Patroni, neither identify their promotions nor skip timeline numbers.
///
/// @param engine supplies the policy
record WithoutIdentity(Variant engine) implements Variant {

    @Override
    public String name() {
        return "promotions-unidentified";
    }

    @Override
    public String sentence() {
        return "promotions have no identity and take the next number that the server knows";
    }

    @Override
    public Function<Observation, Step> policy() {
        return engine.policy();
    }

    @Override
    public PostgresControl postgres(PostgresControl server) {
        return new ForwardingPostgresControl(engine.postgres(server)) {
            @Override
            public PostgresFacts facts() {
                PostgresFacts facts = super.facts();
                DataFacts data = facts.data();
                return facts.toBuilder()
                        .data(
                                new DataFacts(
                                        data.location(),
                                        data.history(),
                                        data.interrupted(),
                                        data.readsArchive()))
                        .build();
            }

            @Override
            public TaskResult run(PostgresTask task, TaskProgress progress) {
                return super.run(
                        task instanceof PostgresTask.Promote p
                                ? new PostgresTask.Promote(p.lease(), p.timeout())
                                : task,
                        progress);
            }
        };
    }
}
