package io.tamada.pg.server;

import io.tamada.dcs.Json;
import io.tamada.dcs.JsonException;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.MemberName;
import io.tamada.io.file.DurableFiles;
import io.tamada.io.file.InputReader;
import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.internal.SideFile;
import io.tamada.pg.settings.ServerConfig;
import java.io.IOException;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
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

    /// Returns null if this member has no record. A clone or a rewind copies the record of another
    /// member, which is ignored.
    public static @Nullable StartRecord read(DataDirectory data, MemberName name) {
        try {
            ConfigDocument file =
                    ConfigDocument.of(
                            Json.parseObject(
                                    InputReader.stored(SideFile.START_RECORD.of(data.root()))));
            if (!name.value().equals(file.at("member"))) {
                return null;
            }
            List<String> settings = lines(file.at("fallback", "settings"));
            return new StartRecord(
                    config(file.section("started")),
                    settings == null
                            ? null
                            : new Fallback(
                                    config(file.section("fallback", "failed")),
                                    new TreeSet<>(settings),
                                    String.valueOf(file.at("fallback", "reason"))));
        } catch (IOException | JsonException e) {
            return null;
        }
    }

    /// Whether another member's server was the last to run on this data, as in a disk snapshot.
    public static boolean belongsToAnotherMember(DataDirectory data, MemberName name) {
        try {
            return Json.parseObject(InputReader.stored(SideFile.START_RECORD.of(data.root())))
                                    .get("member")
                            instanceof String member
                    && !member.equals(name.value());
        } catch (IOException | JsonException _) {
            return false;
        }
    }

    /// A failure is only logged: the server runs without this file.
    public void write(DataDirectory data, MemberName name) {
        Map<String, Object> file = new LinkedHashMap<>();
        file.put("member", name.value());
        file.put("started", tree(started));
        if (fallback != null) {
            file.put(
                    "fallback",
                    new TreeMap<>(
                            Map.of(
                                    "failed",
                                    tree(fallback.failed()),
                                    "settings",
                                    List.copyOf(fallback.settings()),
                                    "reason",
                                    fallback.reason())));
        }
        try {
            DurableFiles.write(
                    SideFile.START_RECORD.of(data.root()),
                    Json.compact(file),
                    DurableFiles.permissionsIn(data.root()));
        } catch (IOException e) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "Could not write {0}: {1}",
                    SideFile.START_RECORD.of(data.root()),
                    e.toString());
        }
    }

    private static Map<String, @Nullable Object> tree(ServerConfig config) {
        Map<String, @Nullable Object> tree = new LinkedHashMap<>();
        tree.put("parameters", config.parameters());
        tree.put(ServerConfig.HBA, config.hba());
        tree.put(ServerConfig.IDENT, config.ident());
        tree.put(ServerConfig.HOSTS, config.hosts());
        tree.put(ServerConfig.CUSTOM_CONF, config.customConf());
        return tree;
    }

    private static ServerConfig config(ConfigDocument tree) {
        Map<String, String> parameters = new TreeMap<>();
        tree.section("parameters")
                .root()
                .forEach((name, value) -> parameters.put(name, String.valueOf(value)));
        return new ServerConfig(
                parameters,
                lines(tree.at(ServerConfig.HBA)),
                lines(tree.at(ServerConfig.IDENT)),
                lines(tree.at(ServerConfig.HOSTS)),
                tree.at(ServerConfig.CUSTOM_CONF) instanceof String file ? file : null);
    }

    private static @Nullable List<String> lines(@Nullable Object value) {
        return value instanceof List<?> list ? list.stream().map(String::valueOf).toList() : null;
    }
}
