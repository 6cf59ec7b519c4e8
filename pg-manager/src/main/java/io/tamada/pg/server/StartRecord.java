package io.tamada.pg.server;

import io.tamada.dcs.Json;
import io.tamada.dcs.JsonException;
import io.tamada.ha.model.MemberName;
import io.tamada.io.file.DurableFiles;
import io.tamada.io.file.InputReader;
import io.tamada.operations.protocol.JsonBinding;
import io.tamada.operations.protocol.JsonBinding.OmitNulls;
import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.internal.SideFile;
import io.tamada.pg.settings.ServerConfig;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The configuration that was last in effect on this member's server, kept in the data directory.
///
/// @param fallback null if the server runs with the requested configuration
public record StartRecord(ServerConfig started, @Nullable Fallback fallback) {

    private static final System.Logger LOG = System.getLogger(StartRecord.class.getName());

    /// Settings that keep their previous values, because the server did not start with the new
    /// ones.
    public record Fallback(ServerConfig failed, Set<String> settings, String reason) {

        /// Returns the fallback for some of the settings; null if none is left.
        public @Nullable Fallback only(Predicate<String> kept) {
            Set<String> rest = new TreeSet<>(settings);
            rest.removeIf(kept.negate());
            return rest.isEmpty() ? null : new Fallback(failed, rest, reason);
        }

        /// Whether the same configuration has failed with the same error.
        public boolean repeats(Fallback earlier) {
            return failed.equals(earlier.failed)
                    && StartErrors.of(reason).equals(StartErrors.of(earlier.reason));
        }

        /// A fallback ends when one of its settings is changed again.
        public boolean appliesTo(ServerConfig config) {
            return Collections.disjoint(config.changesFrom(failed), settings);
        }
    }

    /// The file.
    @OmitNulls
    private record Stored(
            @Nullable String member, StoredConfig started, @Nullable StoredFallback fallback) {

        static final Stored NONE = new Stored(null, StoredConfig.NONE, null);

        static Stored read(DataDirectory data) {
            try {
                return JsonBinding.readWithDefaults(
                        Json.parse(InputReader.stored(SideFile.START_RECORD.of(data.root()))),
                        NONE);
            } catch (IOException | JsonException _) {
                return NONE;
            }
        }
    }

    private record StoredFallback(StoredConfig failed, String reason, Set<String> settings) {

        StoredFallback {
            Stream.of(failed, reason, settings).forEach(Objects::requireNonNull);
        }
    }

    private record StoredConfig(
            Map<String, String> parameters,
            @Nullable List<String> pgHba,
            @Nullable List<String> pgIdent,
            @Nullable List<String> pgHosts,
            @Nullable String customConf) {

        static final StoredConfig NONE = new StoredConfig(Map.of(), null, null, null, null);

        StoredConfig {
            Objects.requireNonNull(parameters);
        }

        static StoredConfig of(ServerConfig config) {
            return new StoredConfig(
                    config.parameters(),
                    config.hba(),
                    config.ident(),
                    config.hosts(),
                    config.customConf());
        }

        ServerConfig config() {
            return new ServerConfig(parameters, pgHba, pgIdent, pgHosts, customConf);
        }
    }

    /// Returns null if this member has no record. A clone or a rewind copies the record of another
    /// member, which is ignored.
    public static @Nullable StartRecord read(DataDirectory data, MemberName name) {
        Stored file = Stored.read(data);
        if (!name.value().equals(file.member())) {
            return null;
        }
        StoredFallback kept = file.fallback();
        return new StartRecord(
                file.started().config(),
                kept == null
                        ? null
                        : new Fallback(
                                kept.failed().config(),
                                new TreeSet<>(kept.settings()),
                                kept.reason()));
    }

    /// Whether another member's server was the last to run on this data, as in a disk snapshot.
    public static boolean belongsToAnotherMember(DataDirectory data, MemberName name) {
        String member = Stored.read(data).member();
        return member != null && !member.equals(name.value());
    }

    /// A failure is only logged: the server runs without this file.
    public void write(DataDirectory data, MemberName name) {
        Stored file =
                new Stored(
                        name.value(),
                        StoredConfig.of(started),
                        fallback == null
                                ? null
                                : new StoredFallback(
                                        StoredConfig.of(fallback.failed()),
                                        fallback.reason(),
                                        fallback.settings()));
        try {
            DurableFiles.write(
                    SideFile.START_RECORD.of(data.root()),
                    Json.compact(JsonBinding.write(file)),
                    DurableFiles.permissionsIn(data.root()));
        } catch (IOException e) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "Could not write {0}: {1}",
                    SideFile.START_RECORD.of(data.root()),
                    e.toString());
        }
    }
}
