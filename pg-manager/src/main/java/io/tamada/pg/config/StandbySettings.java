package io.tamada.pg.config;

import io.tamada.ha.model.Upstream;
import io.tamada.pg.config.file.ConfigFiles;
import io.tamada.pg.config.trial.Trials;
import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.format.Programs;
import io.tamada.pg.server.OrderedSettings;
import io.tamada.pg.server.ServerRole;
import io.tamada.pg.settings.RecoverySettings;
import io.tamada.pg.settings.ServerSettings;
import io.tamada.pg.timeline.TargetTimeline;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;

/// Derives the recovery settings of a running standby.
final class StandbySettings {

    private final Supplier<ServerSettings> current;
    private final DataDirectory data;
    private final ConfigFiles files;
    private final Programs programs;
    private final OrderedSettings ordered;
    private final ServerRole role;
    private final Trials trials;
    private final StreamLogin login;

    StandbySettings(
            Supplier<ServerSettings> current,
            DataDirectory data,
            ConfigFiles files,
            Programs programs,
            OrderedSettings ordered,
            ServerRole role,
            Trials trials,
            StreamLogin login) {
        this.current = current;
        this.data = data;
        this.files = files;
        this.programs = programs;
        this.ordered = ordered;
        this.role = role;
        this.trials = trials;
        this.login = login;
    }

    /// Derives them from the known upstream. A server started by an earlier agent keeps those in
    /// its file.
    RecoverySettings present() throws InterruptedException {
        ServerRole.Source source = role.source();
        if (source != null) {
            return following(source.upstream(), source.leading());
        }
        Map<String, String> written = new TreeMap<>();
        RecoverySettings.NAMES.forEach(name -> {
            String value = data.version().atLeast(120_000) ? files.writtenByAnyAgent(name) : null;
            if (value != null) {
                written.put(name, value);
            }
        });
        return new RecoverySettings(written, "");
    }

    RecoverySettings following(Upstream upstream, boolean leading) throws InterruptedException {
        ServerSettings settings = current.get();
        RecoverySettings wanted =
                RecoverySettings.standby(
                        settings, ordered.cluster(), programs.version(), upstream, leading);
        return TargetTimeline.asStarted(
                files, login.usable(settings, upstream, trials.usable(wanted)));
    }
}
