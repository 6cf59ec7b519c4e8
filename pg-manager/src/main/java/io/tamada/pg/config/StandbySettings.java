package io.tamada.pg.config;

import io.tamada.ha.model.Upstream;
import io.tamada.pg.config.trial.Trials;
import io.tamada.pg.server.PgInstance;
import io.tamada.pg.server.ServerRole;
import io.tamada.pg.settings.RecoverySettings;
import io.tamada.pg.settings.ServerSettings;
import io.tamada.pg.timeline.TargetTimeline;
import java.util.Map;
import java.util.TreeMap;

/// Derives the recovery settings of a running standby.
final class StandbySettings {

    private final PgInstance instance;
    private final ServerRole role;
    private final Trials trials;
    private final ReplicationLoginChange login;

    StandbySettings(
            PgInstance instance, ServerRole role, Trials trials, ReplicationLoginChange login) {
        this.instance = instance;
        this.role = role;
        this.trials = trials;
        this.login = login;
    }

    /// Returns the recovery settings for the known upstream. If an earlier agent started the
    /// server, the upstream is unknown, and the settings in `postgresql.conf` are kept.
    RecoverySettings currentSettings() throws InterruptedException {
        ServerRole.Source source = role.source();
        if (source != null) {
            return following(source.upstream(), source.leading());
        }
        Map<String, String> written = new TreeMap<>();
        RecoverySettings.NAMES.forEach(name -> {
            String value =
                    instance.data().version().atLeast(120_000)
                            ? instance.files().writtenByAnyAgent(name)
                            : null;
            if (value != null) {
                written.put(name, value);
            }
        });
        return new RecoverySettings(written, "");
    }

    RecoverySettings following(Upstream upstream, boolean leading) throws InterruptedException {
        ServerSettings settings = instance.settings();
        RecoverySettings wanted =
                RecoverySettings.standby(
                        settings,
                        instance.clusterSettings(),
                        instance.programs().version(),
                        upstream,
                        leading);
        return TargetTimeline.asStarted(
                instance.files(), login.usable(settings, upstream, trials.usable(wanted)));
    }
}
