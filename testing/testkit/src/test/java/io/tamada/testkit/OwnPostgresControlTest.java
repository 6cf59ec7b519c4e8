package io.tamada.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.HaAgent;
import io.tamada.ha.HaAgentBuilder;
import io.tamada.ha.model.ClusterSettings;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberSettings;
import io.tamada.ha.model.PendingRestart;
import io.tamada.ha.model.internal.StoredRecords;
import io.tamada.ha.port.internal.ForwardingPostgresControl;
import io.tamada.ha.port.internal.RecordStorage;
import io.tamada.testkit.internal.Eventually;
import io.tamada.testkit.internal.IdlePostgres;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// An agent that a program has assembled takes what it reports from its PostgreSQL control.
class OwnPostgresControlTest {

    private final List<StoredRecords> kept = new CopyOnWriteArrayList<>();
    private volatile Optional<ConfigDocument> saved = Optional.empty();
    private volatile Supplier<@Nullable ConfigDocument> toSave = () -> null;
    private final HaAgentBuilder builder =
            LoneAgent.builder(
                    MemberSettings.of(
                            MemberName.of("a"), "http://a/patroni", "postgres://a/postgres"),
                    Duration.ZERO);

    @Test
    void what_the_control_does_not_implement_is_unknown() {
        try (HaAgent agent = builder.build()) {
            agent.start();
            Eventually.await("a running server", () -> agent.status().postgres().isUp());

            assertThat(agent.hasApplied(agent.status())).isFalse();
            assertThat(agent.isServerOutdated()).isEmpty();
        }
    }

    @Test
    void the_control_confirms_the_configuration_and_stores_the_records() {
        try (HaAgent agent = builder.postgres(new Complete()).build()) {
            agent.start();
            Eventually.await("the confirmation", () -> agent.hasApplied(agent.status()));
            Eventually.await("a record", () -> !kept.isEmpty());

            assertThat(agent.isServerOutdated()).contains(true);
        }
    }

    @Test
    void an_empty_dcs_gets_the_saved_configuration_and_not_that_of_the_program() {
        ConfigDocument edited = ConfigDocument.of(Map.of("synchronous_mode", true));
        saved = Optional.of(edited);
        try (HaAgent agent = builder.postgres(new Complete()).build()) {
            agent.start();
            Eventually.await("a configuration in the DCS", () -> storedConfig(agent) != null);

            assertThat(storedConfig(agent)).isEqualTo(edited);
            Eventually.await("a configuration to save", () -> edited.equals(toSave.get()));
        }
    }

    private static @Nullable ConfigDocument storedConfig(HaAgent agent) {
        ClusterView view = agent.status().view();
        return view == null || view.config() == null ? null : view.config().value();
    }

    private final class Complete extends ForwardingPostgresControl {

        Complete() {
            super(new IdlePostgres(IdlePostgres.Work.taking(Duration.ZERO)));
        }

        @Override
        public Optional<PendingRestart> pendingRestart(ClusterSettings cluster) {
            return Optional.of(PendingRestart.NONE);
        }

        @Override
        public Optional<Boolean> isServerOutdated() {
            return Optional.of(true);
        }

        @Override
        public RecordStorage newRecordStorage() {
            return new RecordStorage() {
                @Override
                public StoredRecords read() {
                    return StoredRecords.NONE;
                }

                @Override
                public void save(StoredRecords records) {
                    kept.add(records);
                }

                @Override
                public Optional<ConfigDocument> readConfig() {
                    return saved;
                }

                @Override
                public void startSavingConfig(Supplier<@Nullable ConfigDocument> config) {
                    toSave = config;
                }
            };
        }
    }
}
