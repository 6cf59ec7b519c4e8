package io.tamada.pg.health;

import io.tamada.ha.model.internal.Values;
import io.tamada.pg.settings.ServerSettings;
import io.tamada.pg.sql.KeptSession;
import java.sql.SQLException;

/// Reads what a running server would do as the primary, so that the verdict can compare members
/// whose own files differ.
record PrimaryDuties(boolean archives, boolean offersTls) {

    static PrimaryDuties of(ServerSettings settings, KeptSession sql) throws SQLException {
        // A promotion cannot change archive_mode.
        boolean archives =
                !running(sql, "archive_mode").equals("off")
                        && !(asPrimary(settings, sql, "archive_command")
                                        + asPrimary(settings, sql, "archive_library"))
                                .isBlank();
        return new PrimaryDuties(
                archives, Values.bool(asPrimary(settings, sql, "ssl")).orElse(false));
    }

    private static String asPrimary(ServerSettings settings, KeptSession sql, String name)
            throws SQLException {
        String variant = settings.parameterOfPrimary(name);
        return variant != null ? variant : running(sql, name);
    }

    private static String running(KeptSession sql, String name) throws SQLException {
        return String.valueOf(
                sql.one("SELECT coalesce(current_setting('" + name + "', true), '')"));
    }
}
