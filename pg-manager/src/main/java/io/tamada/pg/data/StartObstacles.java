package io.tamada.pg.data;

import io.tamada.pg.instance.PostgresInstance;
import io.tamada.pg.os.Mounts;
import io.tamada.pg.server.StartRecord;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// Detects data that PostgreSQL would start on, but that must not be started as a regular member.
public final class StartObstacles {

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
            return StartRecord.read(instance.data, instance.settings.name) != null
                    && before.startsWith(Mounts.target(instance.data.root()) + "\n")
                    && !before.equals(place(instance));
        } catch (IOException _) {
            return false;
        }
    }
}
