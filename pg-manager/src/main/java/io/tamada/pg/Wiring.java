package io.tamada.pg;

import io.tamada.ha.model.MemberRole;
import io.tamada.ha.time.TimeSource;
import io.tamada.pg.action.Actions;
import io.tamada.pg.archive.Archive;
import io.tamada.pg.bootstrap.Bootstrap;
import io.tamada.pg.config.Configuration;
import io.tamada.pg.data.DataCreation;
import io.tamada.pg.data.DataStore;
import io.tamada.pg.health.DataProbe;
import io.tamada.pg.health.LastUpstream;
import io.tamada.pg.health.Probes;
import io.tamada.pg.hooks.Callbacks;
import io.tamada.pg.hooks.RoleCallbacks;
import io.tamada.pg.login.Logins;
import io.tamada.pg.os.Background;
import io.tamada.pg.os.CommandRunner;
import io.tamada.pg.os.DataWriters;
import io.tamada.pg.replication.Replication;
import io.tamada.pg.rewind.Rejoin;
import io.tamada.pg.server.ChangeNotifier;
import io.tamada.pg.server.Checkpointer;
import io.tamada.pg.server.ClosedStandby;
import io.tamada.pg.server.ConfigFileState;
import io.tamada.pg.server.FenceCounter;
import io.tamada.pg.server.Fencing;
import io.tamada.pg.server.HostFaults;
import io.tamada.pg.server.OrderedSettings;
import io.tamada.pg.server.OrphanedProcesses;
import io.tamada.pg.server.PgInstance;
import io.tamada.pg.server.PublishedAddress;
import io.tamada.pg.server.ServerLifecycle;
import io.tamada.pg.server.ServerRole;
import io.tamada.pg.server.TaskProblems;
import io.tamada.pg.source.SourceCheck;
import io.tamada.pg.sql.PersistentSession;
import io.tamada.pg.sql.SessionLogin;
import io.tamada.pg.sql.Sql;
import io.tamada.pg.task.ServerControl;
import io.tamada.pg.timeline.LocalLineage;
import io.tamada.pg.timeline.LocalWalReplay;
import io.tamada.pg.timeline.OriginFile;
import io.tamada.pg.timeline.TargetTimeline;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;

/// Connects the entry classes of the packages, each of which builds its own internals. Only the
/// [PostgresManager] knows this class.
final class Wiring {

    // The components that the manager calls.
    final OrderedSettings ordered = new OrderedSettings();
    final ServerRole role = new ServerRole();
    final ServerLifecycle run = new ServerLifecycle();
    final DataCreation creation = new DataCreation();
    final TaskProblems taskProblems = new TaskProblems();
    final HostFaults hostFaults = new HostFaults();
    final Actions actions = new Actions(() -> ordered.cluster().paused());
    final ChangeNotifier changes = new ChangeNotifier();
    final CommandRunner runner = new CommandRunner();
    final RoleCallbacks callbacks = new RoleCallbacks(this::runCallback);

    /// Callbacks have their own runner, because commands of the shared one are counted as progress
    /// of the current task.
    final Callbacks scripts = new Callbacks(new CommandRunner());

    final Background background;
    final PgInstance instance;
    final Logins logins;
    final SourceCheck sources;
    final LastUpstream lastUpstream;
    final DataStore store;
    final OriginFile origin;
    final LocalLineage lineage;
    final PublishedAddress address;
    final Archive archive;
    final TargetTimeline target;
    final Configuration configuration;
    final Replication replication;
    final Probes probes;
    final DataProbe dataProbe;
    final ServerControl server;
    final Rejoin rejoin;
    final Fencing fencing;
    final OrderDispatcher orders;
    final TaskDispatcher tasks;

    // The objects that only the components use.
    private final EffectiveSettings settings;
    private final SessionLogin sessionLogin;
    private final PersistentSession session = new PersistentSession(this::openSession);

    Wiring(EffectiveSettings settings, TimeSource time) {
        this.settings = settings;
        sessionLogin = new SessionLogin(time);
        background = new Background(time);
        instance = new PgInstance(settings, ordered::cluster, time, runner);
        DataWriters writers = new DataWriters(instance.data().root(), runner);
        ConfigFileState fileState = new ConfigFileState();
        FenceCounter fences = new FenceCounter();
        logins = new Logins(instance, runner);
        sources = new SourceCheck(settings, logins);
        lastUpstream = new LastUpstream(instance, logins, sources);
        Checkpointer checkpointer = new Checkpointer(instance, session);
        LocalWalReplay ownWal = new LocalWalReplay(instance);
        ClosedStandby closed = new ClosedStandby(instance, session);
        OrphanedProcesses orphans = new OrphanedProcesses(instance, writers, actions);
        store = new DataStore(instance, writers, orphans, actions, creation);
        origin = new OriginFile(background, instance);
        lineage = new LocalLineage(instance);
        address = new PublishedAddress(instance);

        archive = new Archive(background, instance, runner, logins, role, actions);
        target = new TargetTimeline(background, instance, closed, archive::fetchHistory);
        configuration =
                new Configuration(
                        background,
                        instance,
                        session,
                        ordered,
                        fileState,
                        role,
                        creation::isBootstrapping,
                        store::unwritable,
                        callbacks,
                        target,
                        actions,
                        changes::notifyListeners);
        replication =
                new Replication(
                        background,
                        instance,
                        logins,
                        session,
                        checkpointer,
                        closed,
                        ordered,
                        role,
                        configuration,
                        callbacks,
                        actions);
        probes =
                new Probes(
                        background,
                        instance,
                        runner,
                        session,
                        logins,
                        store,
                        creation,
                        checkpointer,
                        closed,
                        ownWal,
                        target,
                        configuration::editedFiles,
                        replication,
                        role,
                        run,
                        fileState,
                        hostFaults,
                        changes);
        server =
                new ServerControl(
                        background,
                        instance,
                        runner,
                        session,
                        logins,
                        sources,
                        store,
                        creation,
                        archive,
                        configuration,
                        target,
                        writers,
                        closed,
                        checkpointer,
                        actions,
                        callbacks,
                        role,
                        run,
                        fileState,
                        fences,
                        hostFaults,
                        taskProblems,
                        changes);
        rejoin =
                new Rejoin(
                        background,
                        instance,
                        session,
                        logins,
                        sources,
                        store,
                        archive,
                        server,
                        orphans,
                        writers,
                        ownWal,
                        role,
                        run,
                        taskProblems);
        Bootstrap bootstrap =
                new Bootstrap(
                        instance,
                        runner,
                        logins,
                        store,
                        creation,
                        archive,
                        configuration,
                        server,
                        rejoin,
                        orphans,
                        callbacks,
                        role,
                        run);
        fencing = new Fencing(instance.postmaster(), fences, run, role, callbacks);
        orders =
                new OrderDispatcher(
                        settings,
                        store,
                        instance.postmaster(),
                        creation,
                        configuration,
                        replication,
                        archive,
                        target,
                        server,
                        scripts);
        tasks =
                new TaskDispatcher(
                        instance.postmaster(),
                        orphans,
                        fences,
                        server,
                        rejoin,
                        bootstrap,
                        replication);

        dataProbe = new DataProbe(background, instance, store, creation, origin, lineage, changes);
    }

    private Connection openSession(Sql.Replication kind) throws SQLException {
        Sql.Target local = logins.local().replicating(kind);
        if (creation.isBootstrapping()) {
            return logins.openRestored(local);
        }
        long started = instance.data().file("postmaster.pid").toFile().lastModified();
        return sessionLogin.open(local, List.of(settings.get(), started));
    }

    private void runCallback(Callbacks.Event event, MemberRole role) {
        scripts.call(settings.get(), event, role);
    }

    void close() {
        background.close();
        configuration.close();
        archive.close();

        dataProbe.close();
        probes.close();
        changes.close();
        server.close();
        session.close();
    }
}
