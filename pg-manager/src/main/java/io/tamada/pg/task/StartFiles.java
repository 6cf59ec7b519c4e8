package io.tamada.pg.task;

import io.tamada.ha.model.MemberRole;
import io.tamada.ha.model.Upstream;
import io.tamada.pg.archive.Archive;
import io.tamada.pg.config.Configuration;
import io.tamada.pg.data.DataStore;
import io.tamada.pg.format.ControlFile;
import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.format.Programs;
import io.tamada.pg.login.Logins;
import io.tamada.pg.server.FileState;
import io.tamada.pg.server.OrderedSettings;
import io.tamada.pg.server.ServerRole;
import io.tamada.pg.settings.Parameters;
import io.tamada.pg.settings.RecoverySettings;
import io.tamada.pg.settings.ServerSettings;
import io.tamada.pg.sql.PgVersion;
import io.tamada.pg.task.ServerStart.Mode;
import io.tamada.pg.timeline.LeaderHistory;
import io.tamada.pg.timeline.ResentSegment;
import java.io.IOException;
import java.util.function.Supplier;

/// Prepares the data directory and the configuration files for a start in one role.
public final class StartFiles {

    private final Supplier<ServerSettings> settings;
    private final DataDirectory data;
    private final ControlFile control;
    private final Programs programs;
    private final Logins logins;
    private final DataStore store;
    private final Archive archive;
    private final Configuration configuration;
    private final OrderedSettings ordered;
    private final ServerRole role;
    private final FileState fileState;

    public StartFiles(
            Supplier<ServerSettings> settings,
            DataDirectory data,
            ControlFile control,
            Programs programs,
            Logins logins,
            DataStore store,
            Archive archive,
            Configuration configuration,
            OrderedSettings ordered,
            ServerRole role,
            FileState fileState) {
        this.settings = settings;
        this.data = data;
        this.control = control;
        this.programs = programs;
        this.logins = logins;
        this.store = store;
        this.archive = archive;
        this.configuration = configuration;
        this.ordered = ordered;
        this.role = role;
        this.fileState = fileState;
    }

    Parameters write(Mode mode) throws IOException, InterruptedException {
        store.beforeStart();
        ResentSegment.completeBeforeStart(data);
        PgVersion version = programs.version();
        fileState.rewriteBegins();
        Parameters parameters =
                switch (mode) {
                    case Mode.Primary() -> {
                        archive.beforePrimaryStart();
                        role.becomesPrimary();
                        yield configuration.writeForStart(MemberRole.PRIMARY, null, false);
                    }
                    case Mode.Standby(Upstream upstream, boolean leading) -> {
                        ServerRole.Source source = new ServerRole.Source(upstream, leading);
                        archive.beforeStandbyStart();
                        store.beforeStandbyStart();
                        if (data.hasBackupLabel()
                                && RecoverySettings.readsArchive(
                                        settings.get(), ordered.cluster())) {
                            LeaderHistory.fetch(settings.get(), data, control, logins, upstream);
                        }
                        role.startsAsStandby(source);
                        yield configuration.writeForStart(
                                source.role(),
                                RecoverySettings.standby(
                                        settings.get(),
                                        ordered.cluster(),
                                        version,
                                        upstream,
                                        leading),
                                true);
                    }
                    case Mode.PointInTime(var recoveryConf) ->
                            configuration.writeForStart(
                                    MemberRole.REPLICA,
                                    RecoverySettings.pointInTime(recoveryConf, version),
                                    false);
                    case Mode.AsLeft() -> configuration.writeAsLeft();
                };
        logins.removeTemporaryRule();
        return parameters;
    }
}
