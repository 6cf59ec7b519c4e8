package io.tamada.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.StorageFault;
import io.tamada.ha.port.OrderResult;
import io.tamada.ha.port.PostgresControl;
import io.tamada.ha.port.PostgresFacts;
import io.tamada.ha.port.PostgresOrder;
import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.port.TaskProgress;
import io.tamada.ha.port.TaskResult;
import io.tamada.ha.port.internal.ForwardingPostgresControl;
import io.tamada.ha.time.Deadline;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// The primary's disk hangs for good. Cached files still work for a while, so the agent may be
/// blocked in any call of its handover.
class HungDiskTest implements Variant {
    private static final int CALLS_MAX = 40;

    private @Nullable Scenario scenario;
    private boolean wrapped;

    /// How many more calls return; null while the disk works.
    private @Nullable Integer callsLeft;

    static IntStream calls() {
        return IntStream.range(0, CALLS_MAX);
    }

    @ParameterizedTest
    @MethodSource("calls")
    @Tag("slow")
    void another_member_takes_over(int calls) {
        Scenario s =
                Scenario.of(
                        this,
                        Scenario.setup(
                                List.of("a", "b", "c"),
                                Map.of(
                                        "synchronous_mode",
                                        "quorum",
                                        "synchronous_mode_strict",
                                        true),
                                Map.of(),
                                true));
        scenario = s;

        callsLeft = calls;
        s.passTtls(3);

        assertThat(s.primary()).isIn("b", "c");
        assertThat(s.isWrittenToSoon()).isTrue();
        assertThat(s.broken()).doesNotContain("OneWritablePrimary", "NoConfirmedCommitLost");
    }

    private void touchFiles() throws InterruptedException {
        if (callsLeft != null && callsLeft-- <= 0) {
            Objects.requireNonNull(scenario).hang();
        }
    }

    private void touchFilesOrEnd() {
        try {
            touchFiles();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /// The first agent is that of the primary.
    @Override
    public PostgresControl postgres(PostgresControl server) {
        if (wrapped) {
            return server;
        }
        wrapped = true;
        return new ForwardingPostgresControl(server) {
            private @Nullable StorageFault storageFault() {
                return callsLeft == null
                        ? null
                        : new StorageFault("a write is blocked", false, Duration.ofMinutes(1));
            }

            @Override
            public LocalPostgres look(Deadline by) throws InterruptedException {
                touchFiles();
                return super.look(by);
            }

            @Override
            public PostgresFacts facts() {
                touchFilesOrEnd();
                return super.facts().toBuilder().storageFault(storageFault()).build();
            }

            @Override
            public OrderResult apply(PostgresOrder order, Deadline by) throws InterruptedException {
                touchFiles();
                return super.apply(order, by);
            }

            @Override
            public TaskResult run(PostgresTask task, TaskProgress progress) {
                touchFilesOrEnd();
                return super.run(task, progress);
            }

            // The signals need no file.
            @Override
            public boolean fence(Deadline by) {
                boolean certain = super.fence(by);
                touchFilesOrEnd();
                return certain;
            }
        };
    }

    @Override
    public String name() {
        return "hung-disk";
    }

    @Override
    public String sentence() {
        return "the first member's disk hangs";
    }
}
