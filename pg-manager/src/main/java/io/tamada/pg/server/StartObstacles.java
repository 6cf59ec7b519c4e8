package io.tamada.pg.server;

import io.tamada.pg.storage.Intent;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// Detects data that PostgreSQL would start on, but that must not be started as a regular member.
public final class StartObstacles {

    private static final List<String> TARGETS =
            List.of(
                    "recovery_target",
                    "recovery_target_lsn",
                    "recovery_target_name",
                    "recovery_target_time",
                    "recovery_target_xid");

    private StartObstacles() {}

    /// @return null if the data is consistent, otherwise the problem and its remedy
    public static @Nullable String inconsistent(PostgresInstance instance) {
        Intent.Kind kind = instance.intents.kind();
        return kind.fills() || kind == Intent.Kind.REWIND
                ? "an interrupted "
                        + kind.name().toLowerCase(Locale.ROOT)
                        + " has left the data inconsistent"
                : null;
    }

    /// A standby has no recovery target, and replay past a target cannot be undone.
    ///
    /// @return null unless a point-in-time recovery was prepared outside the agent
    public static @Nullable String targetedRecovery(PostgresInstance instance)
            throws IOException, InterruptedException {
        boolean modern = instance.data.version().atLeast(120_000);
        boolean prepared =
                modern
                        ? instance.data.hasRecoverySignal() && !instance.data.hasStandbySignal()
                        : instance.data.hasStandbySignal()
                                && instance.files.recoverySetting("standby_mode").isEmpty();
        if (!prepared || instance.intents.kind() == Intent.Kind.RECOVERY) {
            return null;
        }
        for (String target : TARGETS) {
            if (!(modern ? instance.configured(target) : instance.files.recoverySetting(target))
                    .isEmpty()) {
                return "the data is prepared for a point-in-time recovery ("
                        + target
                        + "): finish that recovery with pg_ctl,"
                        + " or remove the target to start it as a standby";
            }
        }
        return null;
    }
}
