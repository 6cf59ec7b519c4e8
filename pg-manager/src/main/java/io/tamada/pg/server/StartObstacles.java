package io.tamada.pg.server;

import io.tamada.pg.process.Mounts;
import io.tamada.pg.storage.Intent;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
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
                : unfinishedMethod(instance);
    }

    /// Detects data that may be the result of a killed method, although no intent covers it. It may
    /// also be valuable, so it is neither started nor deleted. Only this member's own data on a
    /// volume that was mounted late is clearly not that result.
    ///
    /// @return null if there is none, otherwise the problem and its remedy
    public static @Nullable String unfinishedMethod(PostgresInstance instance) {
        Path note = instance.intents.unfinishedMethod();
        return note == null || isLateVolume(instance, note)
                ? null
                : "%s may hold the result of a replica or bootstrap method that did not finish (one that mounts a volume needs mounts_data): reinitialize this member, or delete %s if the data is complete"
                        .formatted(instance.data.root(), note);
    }

    /// Returns where the data directory's path leads, and on a second line its mount point.
    public static String place(PostgresInstance instance) {
        return Mounts.target(instance.data.root()) + "\n" + Mounts.of(instance.data.root()).point();
    }

    private static boolean isLateVolume(PostgresInstance instance, Path note) {
        try {
            String before = Files.readString(note);
            return StartRecord.read(instance) != null
                    && before.startsWith(Mounts.target(instance.data.root()) + "\n")
                    && !before.equals(place(instance));
        } catch (IOException _) {
            return false;
        }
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
