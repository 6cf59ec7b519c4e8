package io.tamada.pg.replication;

import io.tamada.ha.model.ClusterSettings;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.time.TimeSource;
import io.tamada.pg.config.file.AutoConf;
import io.tamada.pg.config.file.DecodingGate;
import io.tamada.pg.os.Background;
import io.tamada.pg.os.Job;
import io.tamada.pg.os.JobKind;
import io.tamada.pg.sql.PersistentSession;
import io.tamada.pg.sql.RequiredStandbys;
import io.tamada.pg.sql.SqlProbe;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Prevents a slow or lost quorum standby from blocking the consumers of logical slots. Commits do
/// not wait for that standby, so nothing else would notice it soon. Polls only on a primary that
/// has such consumers and a spare standby.
final class LogicalConsumerWatch {

    /// The polling interval, which is also how long a standby may lag.
    private static final Duration INTERVAL = JobKind.CONSUMER_WATCH.interval();

    /// Selects the positions of the active slots. Invalidated slots are left out, because consumers
    /// would wait for them forever. The query needs PostgreSQL 17, before which consumers do not
    /// wait.
    private static final String FLUSHED =
            "SELECT slot_name::text, restart_lsn::text FROM pg_replication_slots WHERE active AND restart_lsn IS NOT NULL AND invalidation_reason IS NULL";

    private final TimeSource time;
    private final PersistentSession sql;
    private final AutoConf autoConf;
    private final Consumer<List<String>> onSlotsBehind;
    private final Job job;

    private volatile Probed last = new Probed(null, null);

    /// @param ahead see [io.tamada.ha.port.PostgresFacts#slotsAhead]
    /// @param quorum null unless there is something to poll for
    private record Probed(@Nullable List<String> ahead, @Nullable RequiredStandbys quorum) {}

    /// Only the background job accesses this field.
    private QuorumLag lag = QuorumLag.START;

    /// @param onSlotsBehind receives the slots that are behind, for which consumers should not wait
    LogicalConsumerWatch(
            Background background,
            PersistentSession sql,
            AutoConf autoConf,
            Consumer<List<String>> onSlotsBehind) {
        time = background.time();
        job = background.job(JobKind.CONSUMER_WATCH);
        this.sql = sql;
        this.autoConf = autoConf;
        this.onSlotsBehind = onSlotsBehind;
    }

    /// Records the result of a successful SQL probe.
    void recordProbe(SqlProbe.Facts facts, ClusterSettings cluster) {
        RequiredStandbys required = RequiredStandbys.parse(facts.synchronous().standbyNames());
        LogicalConsumers consumers =
                LogicalConsumers.of(
                        cluster,
                        facts.slots().byName(),
                        facts.slots().withFailoverOption(),
                        required,
                        facts.slots().standbySlots());
        List<String> ahead =
                facts.standby()
                        ? null
                        : consumers.waiting().isEmpty() || canRefuse(facts)
                                ? consumers.ahead()
                                : consumers.aheadInRecovery();
        boolean polls =
                !facts.standby()
                        && cluster.replication().isQuorum()
                        && required.names().size() > required.count()
                        && !consumers.waiting().isEmpty();
        last = new Probed(ahead, polls ? required : null);
    }

    /// Whether the [DecodingGate] would have an effect on this server.
    private boolean canRefuse(SqlProbe.Facts facts) {
        return facts.slots().outputPlugins() != null
                && !facts.slots().outputPluginDefaults()
                && !autoConf.setsAny(Set.of(DecodingGate.PARAMETER));
    }

    /// @see io.tamada.ha.port.PostgresFacts#slotsAhead
    @Nullable List<String> ahead() {
        return last.ahead();
    }

    /// Starts or ends the polling. Returns immediately.
    void maintain(LocalPostgres seen) {
        if (!(seen instanceof LocalPostgres.Primary)) {
            last = new Probed(last.ahead(), null);
        }
        if (last.quorum() != null && !job.isRunning()) {
            job.repeat(this::poll);
        }
    }

    /// @return null when the polling ends
    private @Nullable Duration poll() {
        RequiredStandbys required = last.quorum();
        try {
            lag =
                    required == null
                            ? QuorumLag.START
                            : lag.next(
                                    required.slots(),
                                    required.count(),
                                    sql.call(LogicalConsumerWatch::flushed),
                                    time.nanos());
        } catch (SQLException _) {
            // The next probe finds out what is wrong, and starts the polling again.
            return null;
        }
        onSlotsBehind.accept(lag.behind());
        return required == null ? null : INTERVAL;
    }

    private static Map<String, Lsn> flushed(Connection server) throws SQLException {
        Map<String, Lsn> positions = new HashMap<>();
        try (Statement statement = server.createStatement();
                ResultSet rows = statement.executeQuery(FLUSHED)) {
            while (rows.next()) {
                positions.put(rows.getString(1), Lsn.parse(rows.getString(2)));
            }
        }
        return positions;
    }
}
