package io.tamada.pg.health;

import io.tamada.ha.model.AlarmCode;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Problem;
import io.tamada.ha.reconcile.Reconciler;
import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.TimeSource;
import io.tamada.pg.server.PostgresInstance;
import io.tamada.pg.sql.Sql;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Checks in the background that the running server is in no [ServerCondition], and that its files
/// are as the agent wrote them. Only an operator can end a difference, so there is no order to
/// give.
public final class ServerReadBack {

    private static final System.Logger LOG = System.getLogger(ServerReadBack.class.getName());

    private static final AlarmCode EDITED = AlarmCode.warning("configuration_file_edited");

    /// Long enough for standbys to connect after a start or a promotion.
    private static final Duration GRACE = Duration.ofSeconds(15);

    private static final Duration INTERVAL = Duration.ofSeconds(30);

    /// Also the delay after a change, which keeps the session free during a promotion.
    private static final Duration SHORT_INTERVAL = Duration.ofSeconds(2);

    /// What a check applies to. The instance is replaced whenever a configuration is applied.
    private record Subject(PostgresInstance instance, Instant started, boolean primary) {}

    private final TimeSource time;
    private final Map<ServerCondition, Reconciler> conditions =
            new EnumMap<>(ServerCondition.class);
    private final Supplier<List<Path>> editedFiles;
    private final Reconciler edits;
    private @Nullable Subject subject;
    private Deadline due;
    private boolean checking;
    private int failures;

    public ServerReadBack(TimeSource time, Supplier<List<Path>> editedFiles) {
        this.editedFiles = editedFiles;
        edits =
                new Reconciler(
                        time,
                        EDITED,
                        GRACE,
                        "put the change into the cluster's configuration, then run tamadactl reload to write the file again");
        this.time = time;
        due = Deadline.after(time, INTERVAL);
        for (ServerCondition condition : ServerCondition.values()) {
            conditions.put(
                    condition, new Reconciler(time, condition.code, GRACE, condition.remedy));
        }
    }

    /// Starts a check if one is due. Returns immediately.
    public synchronized void update(PostgresInstance instance, LocalPostgres seen) {
        LocalPostgres.Server server = seen.running();
        if (server == null) {
            if (!(seen instanceof LocalPostgres.Unresponsive)) {
                subject = null;
                all().forEach(condition -> condition.retainOnly(List.of()));
            }
            return;
        }
        Subject now =
                new Subject(
                        instance, server.postmasterStart(), seen instanceof LocalPostgres.Primary);
        if (!now.equals(subject)) {
            subject = now;
            due = Deadline.after(time, SHORT_INTERVAL);
        }
        if (!checking && due.hasPassed()) {
            checking = true;
            due = Deadline.after(time, INTERVAL);
            Thread.ofVirtual().name("server-read-back").start(() -> check(now, server.version()));
        }
    }

    private void check(Subject checked, int version) {
        PostgresInstance instance = checked.instance();
        String error = "";
        try {
            record(
                    checked,
                    edits,
                    editedFiles.get().stream()
                            .map(file ->
                                    file
                                            + " differs from what the agent wrote, and the change will be lost")
                            .toList());
            for (ServerCondition condition : ServerCondition.values()) {
                try {
                    record(
                            checked,
                            Objects.requireNonNull(conditions.get(condition)),
                            instance.sql.call(server ->
                                    condition.differences(server, version, instance.files.conf())));
                } catch (SQLException e) {
                    error = Sql.problem(e);
                }
            }
        } finally {
            ended(error);
        }
    }

    private synchronized void record(Subject checked, Reconciler differences, List<String> found) {
        if (checked.equals(subject)) {
            differences.retainOnly(found);
            found.forEach(difference -> differences.observed(difference, difference));
            due = found.isEmpty() ? due : due.within(SHORT_INTERVAL);
        }
    }

    private synchronized void ended(String error) {
        checking = false;
        failures = error.isEmpty() ? 0 : failures + 1;
        // One failure is expected when the server stops during a check.
        if (failures == 2) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "Could not check the configuration of the running server: {0}",
                    error);
        }
    }

    public List<Problem> problems() {
        return all().flatMap(condition -> condition.problems().stream()).toList();
    }

    private Stream<Reconciler> all() {
        return Stream.concat(conditions.values().stream(), Stream.of(edits));
    }
}
