package io.tamada.pg.config;

import io.tamada.pg.settings.Parameters;
import io.tamada.pg.settings.ServerSettings;
import io.tamada.pg.sql.PgVersion;

/// What one writing of the files puts into them, apart from the recovery settings.
///
/// @param parameters those of the choice, with what the policy has ordered
/// @param keepsWal whether they keep all WAL for the archive
record Content(
        ServerSettings settings,
        PgVersion version,
        ConfigPlan.Write choice,
        Parameters parameters,
        boolean keepsWal) {

    Content withoutHotStandby() {
        return new Content(settings, version, choice, parameters.withoutHotStandby(), keepsWal);
    }
}
