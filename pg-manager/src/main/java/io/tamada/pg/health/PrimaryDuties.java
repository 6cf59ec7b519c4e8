package io.tamada.pg.health;

import io.tamada.dcs.peer.MemberObservations;
import io.tamada.ha.model.internal.Values;
import io.tamada.pg.instance.PostgresInstance;
import java.sql.SQLException;
import java.util.Map;

/// Reads what a running server would do as the primary, so that the verdict can compare members
/// whose own files differ.
final class PrimaryDuties {
    private PrimaryDuties() {}

    static Map<String, Boolean> of(PostgresInstance instance) throws SQLException {
        // A promotion cannot change archive_mode.
        boolean archives =
                !running(instance, "archive_mode").equals("off")
                        && !(asPrimary(instance, "archive_command")
                                        + asPrimary(instance, "archive_library"))
                                .isBlank();
        return Map.of(
                MemberObservations.ARCHIVES,
                archives,
                MemberObservations.OFFERS_TLS,
                Values.bool(asPrimary(instance, "ssl")).orElse(false));
    }

    private static String asPrimary(PostgresInstance instance, String name) throws SQLException {
        String variant = instance.settings.parameterOfPrimary(name);
        return variant != null ? variant : running(instance, name);
    }

    private static String running(PostgresInstance instance, String name) throws SQLException {
        return String.valueOf(
                instance.sql.one("SELECT coalesce(current_setting('" + name + "', true), '')"));
    }
}
