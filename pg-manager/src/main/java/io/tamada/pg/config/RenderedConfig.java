package io.tamada.pg.config;

import io.tamada.pg.settings.Parameters;
import io.tamada.pg.settings.ServerSettings;
import io.tamada.pg.sql.PgVersion;

/// The configuration to write to `postgresql.conf`, `pg_hba.conf` and the related files, except for
/// the recovery settings.
///
/// @param choice the user's configuration after the trial and any fallback
/// @param parameters the parameters of `choice`, together with those that the policy has ordered
/// @param keepsWal whether the parameters retain all WAL, because some of it is not archived yet
record RenderedConfig(
        ServerSettings settings,
        PgVersion version,
        ConfigPlan.Selection choice,
        Parameters parameters,
        boolean keepsWal) {

    RenderedConfig withoutHotStandby() {
        return new RenderedConfig(
                settings, version, choice, parameters.withoutHotStandby(), keepsWal);
    }
}
