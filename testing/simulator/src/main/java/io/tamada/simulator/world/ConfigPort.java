package io.tamada.simulator.world;

import io.tamada.ha.model.ClusterSettings;
import io.tamada.ha.model.PendingRestart;
import io.tamada.ha.port.TaskResult;
import io.tamada.pg.action.Action;
import io.tamada.pg.action.Actions;
import io.tamada.pg.config.ConfigPlan;
import io.tamada.pg.config.ConfigPlan.Failure;
import io.tamada.pg.config.ConfigPlan.Selection;
import io.tamada.pg.config.ConfigPlan.Step;
import io.tamada.pg.server.StartRecord;
import io.tamada.pg.server.StartRecord.Fallback;
import io.tamada.pg.settings.ServerConfig;
import io.tamada.simulator.baton.Reply;
import io.tamada.simulator.world.PostgresServer.Phase;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Carries out the production [ConfigPlan] on the simulated server. It dies with the agent. Its
/// trial takes no time.
public final class ConfigPort {

    /// The plan. A mutant overrides one of its methods.
    public interface Plan {
        default Selection afterTrial(
                ServerConfig wanted, ServerConfig accepted, @Nullable StartRecord last) {
            return ConfigPlan.afterTrial(wanted, accepted, last);
        }

        default ServerConfig inEffect(Selection written, PendingRestart pending) {
            return ConfigPlan.inEffect(written, pending);
        }

        default Step afterFailure(
                List<Failure> failures, @Nullable StartRecord last, Set<String> startupOnly) {
            return ConfigPlan.afterFailure(failures, last, startupOnly);
        }
    }

    /// Runs a postmaster that has got past its configuration.
    interface Launch {
        TaskResult run() throws InterruptedException;
    }

    private static final long FAILED_START = 100 * PostgresServer.MILLIS;

    private final World world;
    private final PostgresServer server;
    private final Actions actions;
    private Plan plan = new Plan() {};

    /// Null until the first order.
    private @Nullable ServerConfig wanted;

    private ServerConfig accepted = ServerParameters.EMPTY;
    private @Nullable Selection installed;
    private @Nullable ServerConfig launched;
    private boolean outdated;

    /// Its fallback is on disk only after the server has started with it.
    private @Nullable StartRecord record;

    ConfigPort(World world, PostgresServer server, Actions actions) {
        this.world = world;
        this.server = server;
        this.actions = actions;
        DataDirectory data = server.disk();
        record = data == null ? null : data.started;
    }

    public void follow(Plan other) {
        plan = other;
    }

    void configure(ClusterSettings cluster) {
        Map<String, String> values = new TreeMap<>();
        cluster.document()
                .section("postgresql", "parameters")
                .root()
                .forEach((name, value) -> values.put(name, String.valueOf(value)));
        ServerConfig config = ServerParameters.EMPTY.withOnly(values);
        wanted = config;
        boolean hasRun = server.hasData() && (record != null || server.phase() != Phase.DOWN);
        accepted =
                hasRun && ServerParameters.failsTrial(config)
                        ? config.with(Set.of("ssl"), server.data().conf)
                        : config;
        switch (ConfigPlan.onChange(isReady(), true)) {
            case WHEN_READY, AFTER_TRIAL -> outdated = true;
            case RELOAD -> reload();
        }
    }

    private boolean isReady() {
        return !server.isHung()
                && (server.phase() == Phase.PRIMARY || server.phase() == Phase.STANDBY);
    }

    /// Completes a start, and installs what was ordered meanwhile.
    void maintain() {
        if (!isReady()) {
            return;
        }
        if (launched != null) {
            save(new StartRecord(launched, fallback()));
            launched = null;
        }
        if (outdated) {
            reload();
        }
    }

    private void reload() {
        Selection written = write();
        if (written != null) {
            PendingRestart pending = server.parameters().reload(written.config());
            save(new StartRecord(plan.inEffect(written, pending), fallback()));
        }
    }

    /// @return null if the file keeps what it has, because nothing has been ordered
    private @Nullable Selection write() {
        outdated = false;
        if (wanted == null) {
            return null;
        }
        Selection write = plan.afterTrial(wanted, accepted, record);
        if (record != null && record.fallback() != null && write.fallback() == null) {
            save(new StartRecord(record.started(), null));
        }
        server.data().conf = write.config();
        installed = write;
        return write;
    }

    /// Makes up to three attempts to start the stopped server.
    TaskResult start(Launch launch) throws InterruptedException {
        List<Failure> failures = new ArrayList<>();
        Fallback before = null;
        boolean fellBack = false;
        TaskResult result = attempt(launch);
        while (result instanceof TaskResult.Failed failed) {
            if (fellBack) {
                use(before);
            }
            failures.add(new Failure(installed, failed));
            switch (plan.afterFailure(failures, record, ServerParameters.STARTUP_ONLY)) {
                case Step.Repeat() -> {}
                case Step.FallBack(Fallback fallback) -> {
                    before = fallback();
                    fellBack = true;
                    use(fallback);
                }
                case Step.GiveUp(TaskResult.Failed reported) -> {
                    return reported;
                }
            }
            result = attempt(launch);
        }
        maintain();
        return result;
    }

    private TaskResult attempt(Launch launch) throws InterruptedException {
        Selection written = write();
        Fallback fallback = written == null ? null : written.fallback();
        if (fallback != null) {
            actions.perform(
                    Action.START_WITH_PREVIOUS_VALUES,
                    fallback.reason(),
                    () -> List.copyOf(fallback.settings()));
        }
        launched = written == null ? null : written.config();
        String error = server.parameters().start(server.data().conf);
        if (error == null) {
            return launch.run();
        }
        world.note(server.machine(), "postgres", () -> "FATAL: " + error);
        Reply.pause(world.scheduler(), FAILED_START);
        return new TaskResult.Failed("PostgreSQL exited during startup: FATAL: " + error, true);
    }

    /// Makes the next start try the settings that the last one fell back from.
    void retryFallback() {
        use(null);
    }

    private @Nullable Fallback fallback() {
        return record == null ? null : record.fallback();
    }

    private void use(@Nullable Fallback fallback) {
        record = record == null ? null : new StartRecord(record.started(), fallback);
    }

    private void save(StartRecord next) {
        record = next;
        server.data().started = next;
    }
}
