package io.tamada.testkit;

import io.tamada.ha.port.PostgresTask;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Determines the duration and outcome of the long tasks of a [FakePostgres]. Called once at the
/// start of each task.
@FunctionalInterface
public interface FakeWork {

    /// The duration and outcome of one task.
    ///
    /// @param takes the simulated time until it completes or fails
    /// @param failure the error message if it must fail; null to let the simulated state decide
    /// @param retry whether a failure is reported as retryable
    record Course(Duration takes, @Nullable String failure, boolean retry) {

        public static Course of(Duration takes) {
            return new Course(takes, null, true);
        }

        public static Course failing(Duration takes, String failure) {
            return new Course(takes, failure, true);
        }
    }

    Course of(PostgresTask task);

    /// Returns a profile without injected failures, in which every task takes its typical time.
    static FakeWork usual() {
        return task ->
                Course.of(
                        Duration.ofMillis(
                                switch (task) {
                                    case PostgresTask.Initialize _ -> 1000;
                                    case PostgresTask.FinishBootstrap _ -> 300;
                                    case PostgresTask.DiscardBootstrap _ -> 200;
                                    case PostgresTask.Clone _, PostgresTask.Reinitialize _ -> 2000;
                                    case PostgresTask.StartPrimary _, PostgresTask.StartStandby _ ->
                                            300;
                                    case PostgresTask.Stop _ -> 100;
                                    case PostgresTask.Restart _ -> 400;
                                    case PostgresTask.Promote _ -> 100;
                                    case PostgresTask.Rewind _ -> 1000;
                                    case PostgresTask.CrashRecovery _ -> 500;
                                    case PostgresTask.CopyLogicalSlots _ -> 500;
                                }));
    }
}
