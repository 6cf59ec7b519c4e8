package io.tamada.pg.data;

import io.tamada.ha.model.AlarmCode;
import io.tamada.ha.model.Finding;
import io.tamada.ha.model.internal.Errors;
import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.settings.ServerSettings;
import java.io.IOException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/// The state of a data directory, derived from its files and from the recorded [Intent]. Only
/// [DataStore] changes it.
public sealed interface DataState {

    /// The directory is empty or missing.
    record Empty() implements DataState {}

    /// The directory cannot be listed.
    record Unreadable(Finding problem) implements DataState {}

    /// The directory has unrelated files and no trace of a cluster, so `data_dir` is probably
    /// wrong. Its content is never replaced.
    record Foreign(Finding problem) implements DataState {}

    /// The directory has part of a cluster, and no recorded intent explains it. Its content is
    /// replaced only on an operator's request.
    record PartialCluster(Finding problem) implements DataState {}

    /// A clone or a bootstrap has not finished writing the directory. The agent may delete the
    /// content.
    record Filling(boolean byBootstrap) implements DataState {}

    /// The directory has a cluster that a killed replica or bootstrap method may have written,
    /// although no recorded intent covers it. The data may also be valuable, so it is neither
    /// started nor deleted.
    record UnverifiedCluster(Finding problem) implements DataState {}

    /// A bootstrap method has written the data, but recovery and `post_bootstrap` have not
    /// finished.
    ///
    /// @param timeline the timeline of the data before the recovery
    record Recovering(int timeline) implements DataState {}

    /// `pg_rewind` has changed the data, and has not finished.
    record HalfRewound() implements DataState {}

    /// The directory has a cluster that can be started.
    record CompleteCluster() implements DataState {}

    static DataState read(ServerSettings settings) {
        DataDirectory data = new DataDirectory(settings.dataDir);
        IntentFile intents = new IntentFile(data, () -> settings);
        Intent intent = intents.read();
        if (intent == null) {
            return byFiles(data, intents);
        }
        return switch (intent.kind()) {
            case NONE -> byFiles(data, intents);
            case CLONE -> new Filling(false);
            case BOOTSTRAP -> new Filling(true);
            case RECOVERY -> new Recovering(intent.timeline());
            case REWIND -> new HalfRewound();
        };
    }

    private static DataState byFiles(DataDirectory data, IntentFile intents) {
        if (data.hasData()) {
            Path note = intents.unfinishedMethod();
            return note == null
                    ? new CompleteCluster()
                    : new UnverifiedCluster(
                            unusable(
                                    data.root()
                                            + " may hold the result of a replica or bootstrap method that did not finish (one that mounts a volume needs mounts_data)",
                                    "reinitialize this member, or delete "
                                            + note
                                            + " if the data is complete"));
        }
        try {
            if (data.isEmpty()) {
                return new Empty();
            }
            List<Path> foreign = data.hasClusterFiles() ? List.of() : data.foreignEntries();
            return foreign.isEmpty()
                    ? new PartialCluster(
                            unusable(data.whyIncomplete() + ". It was not changed", ""))
                    : new Foreign(
                            unusable(
                                    "%s contains files that do not belong to PostgreSQL, such as %s"
                                            .formatted(
                                                    data.root(), foreign.getFirst().getFileName()),
                                    "set postgresql.data_dir to another path, or move the files away"));
        } catch (NotDirectoryException _) {
            return new Foreign(data.notADirectory());
        } catch (IOException e) {
            return new Unreadable(
                    unusable(
                            "could not read data directory %s (%s)"
                                    .formatted(data.root(), Errors.text(e)),
                            "make the agent's user its owner"));
        }
    }

    private static Finding unusable(String message, String remedy) {
        return AlarmCode.DATA_DIRECTORY_UNUSABLE.finding(message, remedy);
    }

    /// Whether a recorded clone, bootstrap or rewind has not finished.
    default boolean isUnfinished() {
        return this instanceof Filling || this instanceof Recovering || this instanceof HalfRewound;
    }

    /// Returns why no server, crash recovery or rewind may run on the data; empty if they may.
    default Optional<Finding> startObstacle() {
        String interrupted = "an interrupted %s has left the data inconsistent";
        return Optional.ofNullable(
                switch (this) {
                    case Filling(boolean byBootstrap) ->
                            unusable(
                                    interrupted.formatted(byBootstrap ? "bootstrap" : "clone"), "");
                    case HalfRewound _ -> unusable(interrupted.formatted("rewind"), "");
                    case UnverifiedCluster(Finding problem) -> problem;
                    case PartialCluster(Finding problem) -> problem;
                    case Foreign(Finding problem) -> problem;
                    case Empty _, Unreadable _, Recovering _, CompleteCluster _ -> null;
                });
    }
}
