package io.tamada.pg;

import io.tamada.ha.model.MemberRole;
import io.tamada.ha.time.TimeSource;
import io.tamada.pg.action.Actions;
import io.tamada.pg.archive.Archive;
import io.tamada.pg.bootstrap.BaseBackup;
import io.tamada.pg.bootstrap.Bootstrap;
import io.tamada.pg.bootstrap.Cloning;
import io.tamada.pg.bootstrap.NewData;
import io.tamada.pg.bootstrap.PostBootstrap;
import io.tamada.pg.bootstrap.ReplicaMethods;
import io.tamada.pg.config.Configuration;
import io.tamada.pg.config.file.AutoConf;
import io.tamada.pg.config.file.ConfigFiles;
import io.tamada.pg.data.DataCreation;
import io.tamada.pg.data.DataStore;
import io.tamada.pg.format.ControlFile;
import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.format.Programs;
import io.tamada.pg.format.WalRecords;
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
import io.tamada.pg.hooks.TaskScripts;
import io.tamada.pg.login.Logins;
import io.tamada.pg.os.Background;
import io.tamada.pg.os.CommandRunner;
import io.tamada.pg.os.DataWriters;
import io.tamada.pg.replication.Replication;
import io.tamada.pg.rewind.CrashRecovery;
import io.tamada.pg.rewind.DivergedWal;
import io.tamada.pg.rewind.DivergenceCheck;
import io.tamada.pg.rewind.PgRewind;
import io.tamada.pg.rewind.Rewind;
import io.tamada.pg.rewind.RewindSource;
import io.tamada.pg.rewind.StalledRewind;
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
import io.tamada.pg.server.ServerEvents;
import io.tamada.pg.server.ServerRole;
import io.tamada.pg.server.ServerRun;
import io.tamada.pg.server.TaskProblems;
import io.tamada.pg.settings.Binaries;
import io.tamada.pg.source.SourceCheck;
import io.tamada.pg.sql.KeptSession;
import io.tamada.pg.sql.Sql;
import io.tamada.pg.task.Launch;
import io.tamada.pg.task.PreparedRecovery;
import io.tamada.pg.task.Promotion;
import io.tamada.pg.task.PromotionCheckpoint;
import io.tamada.pg.task.Readiness;
import io.tamada.pg.task.ReplayBlockers;
import io.tamada.pg.task.ReplayRelease;
import io.tamada.pg.task.Restarts;
import io.tamada.pg.task.ServerStart;
import io.tamada.pg.task.ServerStop;
import io.tamada.pg.task.Shutdown;
import io.tamada.pg.task.ShutdownCheckpoints;
import io.tamada.pg.task.StartChecks;
import io.tamada.pg.task.StartDirectories;
import io.tamada.pg.task.StartFiles;
import io.tamada.pg.task.Starts;
import io.tamada.pg.task.Stops;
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
    final DivergenceCheck divergence;
    final DivergedWal divergedWal;
    final PromotionCheckpoint checkpoint;
    final Starts starts;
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
    private final WalRecords records;
    private final Checkpointer checkpointer;
    private final ClosedStandby closed;
    private final OwnWal ownWal;
    final LocalLineage lineage;
    private final RewindSource rewindSource;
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
        records = instance.walRecords();
        origin = new OriginFile(background, instance);
        lineage = new LocalLineage(instance);
        address = new PublishedAddress(instance);

        checkpoint = new PromotionCheckpoint(background, postmaster, logins, session, changes);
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
        rewindSource = new RewindSource(settings, logins, sources);
        divergence =
                new DivergenceCheck(
                        store,
                        control,
                        postmaster,
                        session,
                        ownWal,
                        records,
                        logins,
                        rewindSource,
                        role);
        divergedWal = new DivergedWal(background, settings, store, control, records, rewindSource);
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
                        checkpoint,
                        new ReplayRelease(background, session, replayBlockers()),
                        scripts);
        ServerStart start = serverStart();
        starts =
                new Starts(
                        background.job("settle-server"),
                        start,
                        configuration,
                        store,
                        creation,
                        callbacks,
                        role,
                        fileState);
        tasks = tasks(start);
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

    private Tasks tasks(ServerStart start) {
        TaskScripts taskScripts = new TaskScripts(settings, runner);
        ServerStop stop =
                new ServerStop(
                        settings,
                        postmaster,
                        new ShutdownCheckpoints(
                                time, data, control, postmaster, logins, session, actions),
                        new Shutdown(
                                time,
                                data,
                                control,
                                postmaster,
                                session,
                                actions,
                                changes,
                                taskProblems),
                        taskScripts,
                        archive,
                        new ServerEvents(run, role, callbacks, changes));
        Bootstrap bootstrap =
                new Bootstrap(
                        settings,
                        store,
                        new NewData(store, programs, binaries, runner, files),
                        new PostBootstrap(logins, programs, runner),
                        start,
                        stop,
                        configuration,
                        callbacks,
                        role);
        BaseBackup baseBackup = new BaseBackup(settings, data, programs, binaries, logins, runner);
        Cloning cloning =
                new Cloning(
                        store,
                        programs,
                        postmaster,
                        files,
                        new ReplicaMethods(settings, store, logins, baseBackup, creation),
                        divergedWal,
                        callbacks,
                        role,
                        run);
        CrashRecovery crashRecovery =
                new CrashRecovery(
                        store, programs, binaries, control, postmaster, files, writers, run);
        Rewind rewind =
                new Rewind(
                        store,
                        control,
                        rewindSource,
                        stop,
                        archive,
                        divergedWal,
                        crashRecovery,
                        new PgRewind(
                                settings,
                                store,
                                programs,
                                binaries,
                                files,
                                writers,
                                archive,
                                rewindSource),
                        role,
                        run);
        return new Tasks(
                settings,
                postmaster,
                orphans,
                new StalledRewind(time, orphans, rewindSource, role),
                fences,
                bootstrap,
                cloning,
                crashRecovery,
                new Repairs(
                        store,
                        control,
                        postmaster,
                        orphans,
                        archive,
                        stop,
                        rewind,
                        cloning,
                        ordered,
                        creation,
                        taskProblems),
                starts,
                new Stops(postmaster, stop, archive, configuration, callbacks, taskProblems),
                new Restarts(
                        settings, data, postmaster, programs, configuration, role, stop, starts),
                new Promotion(
                        background,
                        data,
                        postmaster,
                        session,
                        closed,
                        role,
                        configuration,
                        changes,
                        target,
                        archive,
                        taskScripts,
                        replayBlockers()),
                replication);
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

    private ServerStart serverStart() {
        return new ServerStart(
                time,
                postmaster,
                configuration,
                archive,
                new StartChecks(data, store, programs, postmaster, orphans, writers),
                new PreparedRecovery(
                        settings, data, control, files, programs, store, logins, sources, role),
                new StartFiles(
                        settings,
                        data,
                        control,
                        programs,
                        logins,
                        store,
                        archive,
                        configuration,
                        ordered,
                        role,
                        fileState),
                new StartDirectories(settings, data, files, autoConf, programs, postmaster),
                new Launch(time, settings, data, binaries, files, postmaster, fences, run, changes),
                new Readiness(time, data, postmaster, session, closed, creation),
                checkpointer,
                run,
                hostFaults,
                changes);
    }

    private ReplayBlockers replayBlockers() {
        return new ReplayBlockers(time, data, postmaster, session, records, actions);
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
        checkpoint.close();
        session.close();
    }
}
