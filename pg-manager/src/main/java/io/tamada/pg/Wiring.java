package io.tamada.pg;

import io.tamada.ha.model.MemberRole;
import io.tamada.ha.time.TimeSource;
import io.tamada.pg.action.Actions;
import io.tamada.pg.archive.Archive;
import io.tamada.pg.bootstrap.Bootstrap;
import io.tamada.pg.config.Configuration;
import io.tamada.pg.config.file.AutoConf;
import io.tamada.pg.config.file.ConfigFiles;
import io.tamada.pg.data.DataCreation;
import io.tamada.pg.data.DataStore;
import io.tamada.pg.format.ControlFile;
import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.format.Programs;
import io.tamada.pg.health.ClosedStandbyProbe;
import io.tamada.pg.health.ConnectionCheck;
import io.tamada.pg.health.DataProbe;
import io.tamada.pg.health.HealthWatch;
import io.tamada.pg.health.LastUpstream;
import io.tamada.pg.health.LocalWal;
import io.tamada.pg.health.MissingWalDetector;
import io.tamada.pg.health.Probes;
import io.tamada.pg.health.ServerAnswers;
import io.tamada.pg.health.ServerChecks;
import io.tamada.pg.health.ServerStateProbe;
import io.tamada.pg.health.StandbyTimeline;
import io.tamada.pg.health.StandbyWatch;
import io.tamada.pg.health.StoppedProbe;
import io.tamada.pg.health.StorageProbe;
import io.tamada.pg.hooks.Callbacks;
import io.tamada.pg.hooks.RoleCallbacks;
import io.tamada.pg.login.Logins;
import io.tamada.pg.os.Background;
import io.tamada.pg.os.CommandRunner;
import io.tamada.pg.os.DataWriters;
import io.tamada.pg.replication.Replication;
import io.tamada.pg.rewind.Rejoin;
import io.tamada.pg.server.Changes;
import io.tamada.pg.server.Checkpointer;
import io.tamada.pg.server.ClosedStandby;
import io.tamada.pg.server.Fences;
import io.tamada.pg.server.Fencing;
import io.tamada.pg.server.FileState;
import io.tamada.pg.server.HostFaults;
import io.tamada.pg.server.OrderedSettings;
import io.tamada.pg.server.OrphanedProcesses;
import io.tamada.pg.server.PgInstance;
import io.tamada.pg.server.Postmaster;
import io.tamada.pg.server.PublishedAddress;
import io.tamada.pg.server.ServerRole;
import io.tamada.pg.server.ServerRun;
import io.tamada.pg.server.TaskProblems;
import io.tamada.pg.settings.Binaries;
import io.tamada.pg.source.SourceCheck;
import io.tamada.pg.sql.KeptSession;
import io.tamada.pg.sql.Sql;
import io.tamada.pg.task.ServerControl;
import io.tamada.pg.timeline.LocalLineage;
import io.tamada.pg.timeline.OriginFile;
import io.tamada.pg.timeline.OwnWal;
import io.tamada.pg.timeline.TargetTimeline;
import java.sql.Connection;
import java.sql.SQLException;

/// Creates the components of a [PostgresManager], and gives each its collaborators. Only the
/// manager knows this class.
final class Wiring {

    // What the manager calls.
    final OrderedSettings ordered = new OrderedSettings();
    final ServerRole role = new ServerRole();
    final ServerRun run = new ServerRun();
    final DataCreation creation = new DataCreation();
    final TaskProblems taskProblems = new TaskProblems();
    final HostFaults hostFaults = new HostFaults();
    final Actions actions = new Actions(() -> ordered.cluster().paused());
    final Changes changes = new Changes();
    final RoleCallbacks callbacks = new RoleCallbacks(this::runCallback);

    /// With its own runner, because the commands of the server's count as the progress of a task.
    final Callbacks scripts = new Callbacks(new CommandRunner());

    final Background background;
    final PgInstance instance;
    final DataDirectory data;
    final ConfigFiles files;
    final Programs programs;
    final Logins logins;
    final SourceCheck sources;
    final LastUpstream lastUpstream;
    final DataStore store;
    final ControlFile control;
    final OriginFile origin;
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
    final Orders orders;
    final Tasks tasks;

    // What only the components share.
    private final TimeSource time;
    private final EffectiveSettings settings;
    final CommandRunner runner = new CommandRunner();
    private final KeptSession session = new KeptSession(this::openSession);
    private final FileState fileState = new FileState();
    private final Fences fences = new Fences();
    final Binaries binaries;
    private final Postmaster postmaster;
    private final DataWriters writers;
    private final OrphanedProcesses orphans;
    private final AutoConf autoConf;
    private final Checkpointer checkpointer;
    private final ClosedStandby closed;
    private final OwnWal ownWal;
    final LocalLineage lineage;
    private final StorageProbe storage;

    Wiring(EffectiveSettings settings, TimeSource time) {
        this.settings = settings;
        this.time = time;
        background = new Background(time);
        instance = new PgInstance(settings, ordered::cluster, time, runner);
        data = instance.data();
        writers = new DataWriters(data.root(), runner);
        binaries = instance.binaries();
        control = instance.control();
        postmaster = instance.postmaster();
        files = instance.files();
        autoConf = new AutoConf(data);
        programs = instance.programs();
        logins = new Logins(instance, runner);
        sources = new SourceCheck(settings, logins);
        lastUpstream = new LastUpstream(settings, data, files, control, logins, sources);
        checkpointer = new Checkpointer(instance, session);
        ownWal = new OwnWal(instance);
        closed = new ClosedStandby(instance, session);
        orphans = new OrphanedProcesses(instance, writers, actions);
        store = new DataStore(instance, writers, orphans, actions, creation);
        origin = new OriginFile(background, instance);
        lineage = new LocalLineage(instance);
        address = new PublishedAddress(instance);

        archive =
                new Archive(
                        background,
                        settings,
                        data,
                        control,
                        postmaster,
                        files,
                        programs,
                        runner,
                        logins,
                        ordered,
                        role,
                        actions);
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
                        settings,
                        data,
                        control,
                        programs,
                        logins,
                        session,
                        checkpointer,
                        closed,
                        ordered,
                        role,
                        configuration,
                        callbacks,
                        actions);
        probes = probes();
        server =
                new ServerControl(
                        instance,
                        background,
                        runner,
                        session,
                        logins,
                        sources,
                        store,
                        creation,
                        archive,
                        configuration,
                        target,
                        orphans,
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
                        instance,
                        background,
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
        fencing = new Fencing(postmaster, fences, run, role, callbacks);
        orders =
                new Orders(
                        settings,
                        store,
                        postmaster,
                        creation,
                        configuration,
                        replication,
                        archive,
                        target,
                        server,
                        scripts);
        tasks = new Tasks(postmaster, orphans, fences, server, rejoin, bootstrap, replication);
        storage =
                new StorageProbe(
                        background,
                        creation,
                        data,
                        postmaster::checkedFault,
                        changes::notifyListeners);
        dataProbe =
                new DataProbe(time, settings, store, postmaster, ordered, origin, lineage, storage);
    }

    private Probes probes() {
        MissingWalDetector walDetector =
                new MissingWalDetector(
                        background,
                        settings,
                        data,
                        files,
                        control,
                        logins,
                        new LocalWal(data, files, postmaster, session),
                        changes);
        ServerAnswers answers =
                new ServerAnswers(
                        settings,
                        data,
                        files,
                        autoConf,
                        checkpointer,
                        ownWal,
                        new StandbyTimeline(data, logins),
                        ordered,
                        role,
                        fileState,
                        changes,
                        replication);
        StoppedProbe stopped = new StoppedProbe(data, control, postmaster, store, run, hostFaults);
        return new Probes(
                time,
                data,
                control,
                session,
                ordered,
                target,
                new ServerStateProbe(
                        time,
                        data,
                        control,
                        postmaster,
                        session,
                        creation,
                        run,
                        role,
                        changes,
                        stopped,
                        answers,
                        walDetector),
                answers,
                new ClosedStandbyProbe(
                        time, data, files, programs, postmaster, closed, creation, role, fileState),
                walDetector,
                new HealthWatch(
                        time,
                        data,
                        postmaster,
                        session,
                        runner,
                        creation,
                        ordered,
                        walDetector,
                        new ConnectionCheck(background, postmaster, logins, session, changes)),
                new StandbyWatch(background, session, changes),
                new ServerChecks(
                        background, settings, files, logins, session, configuration::editedFiles));
    }

    private Connection openSession(Sql.Replication kind) throws SQLException {
        Sql.Target local = logins.local().replicating(kind);
        return creation.isBootstrapping() ? logins.openRestored(local) : Sql.open(local);
    }

    private void runCallback(Callbacks.Event event, MemberRole role) {
        scripts.call(settings.get(), event, role);
    }

    void close() {
        background.close();
        configuration.close();
        archive.close();

        storage.close();
        changes.close();
        server.close();
        session.close();
    }
}
