package io.tamada.pg.server;

import io.tamada.pg.storage.Intent;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// Data that must not be started as an ordinary member, although PostgreSQL would start on it.
public final class StartObstacles {

    private static final List<String> TARGETS =
            List.of(
                    "recovery_target",
                    "recovery_target_lsn",
                    "recovery_target_name",
                    "recovery_target_time",
                    "recovery_target_xid");

    private StartObstacles() {}

    /// @return null when the data is consistent, else what to do
    public static @Nullable String inconsistent(PostgresInstance site) {
        Intent.Kind kind = site.intents.kind();
        return kind.fills() || kind == Intent.Kind.REWIND
                ? "an interrupted "
                        + kind.name().toLowerCase(Locale.ROOT)
                        + " has left the data inconsistent: reinitialize this member"
                : null;
    }

    /// A standby has no recovery target, and WAL that was replayed past one can't be taken back.
    ///
    /// @return null unless somebody else has prepared a point-in-time recovery here
    static @Nullable String targetedRecovery(PostgresInstance site) throws InterruptedException {
        boolean modern = site.data.version().atLeast(120_000);
        boolean prepared =
                modern
                        ? site.data.hasRecoverySignal() && !site.data.hasStandbySignal()
                        : site.data.hasStandbySignal()
                                && site.files.recoverySetting("standby_mode").isEmpty();
        if (!prepared || site.intents.kind() == Intent.Kind.RECOVERY) {
            return null;
        }
        for (String target : TARGETS) {
            if (!(modern ? site.configured(target) : site.files.recoverySetting(target))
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
