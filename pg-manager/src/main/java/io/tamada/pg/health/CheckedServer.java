package io.tamada.pg.health;

import io.tamada.pg.config.file.ConfigFiles;
import io.tamada.pg.login.Logins;
import io.tamada.pg.settings.ServerSettings;
import io.tamada.pg.sql.PersistentSession;
import java.time.Instant;

/// The running server that a [ServerCheck] examines.
///
/// @param sql the agent's session
/// @param waitsForStandbys whether it is a primary whose commits wait for a standby
/// @param reloads how often the agent has seen it reload its files
record CheckedServer(
        ServerSettings settings,
        ConfigFiles files,
        Logins logins,
        PersistentSession sql,
        int version,
        boolean isPrimary,
        boolean waitsForStandbys,
        int reloads,
        Instant now) {}
