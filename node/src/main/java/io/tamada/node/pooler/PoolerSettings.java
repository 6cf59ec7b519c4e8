package io.tamada.node.pooler;

import io.tamada.configuration.HostPort;
import io.tamada.configuration.keys.AgentKeys;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.internal.Values;
import io.tamada.ha.settings.Key;
import io.tamada.pg.internal.Secret;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The parsed `pgbouncer` section.
///
/// @param includeFile null when the instances find the primary by other means
/// @param databases the database names, each with its additional options
/// @param force whether transactions that outlast `pauseTimeout` are aborted
public record PoolerSettings(
        List<HostPort> instances,
        String user,
        Secret password,
        @Nullable Path includeFile,
        Map<String, String> databases,
        Duration pauseTimeout,
        boolean force,
        Duration resumeTimeout) {

    private static final int DEFAULT_PORT = 6432;
    private static final Pattern SOCKET = Pattern.compile("(/[^:]*)(?::([1-9]\\d{0,4}))?");

    /// Parses the section; returns null if it is empty.
    ///
    /// @throws IllegalArgumentException if a setting is invalid; the message names it
    public static @Nullable PoolerSettings of(ConfigDocument section) {
        if (section.root().isEmpty()) {
            return null;
        }
        Object given = Objects.requireNonNullElse(section.at("instances"), List.of());
        List<HostPort> instances =
                (given instanceof List<?> list
                                ? list.stream().map(String::valueOf)
                                : Stream.of(given.toString().split(",", -1)))
                        .map(PoolerSettings::address)
                        .toList();
        Map<String, String> databases = new TreeMap<>();
        section.section("databases")
                .root()
                .forEach((name, options) -> databases.put(name, Objects.toString(options, "")));
        databases.forEach((name, options) -> {
            if (!name.matches("\\*|[\\w.-]+") || options.contains("\n")) {
                throw new IllegalArgumentException(
                        "pgbouncer.databases: '"
                                + name
                                + "' must be * or letters, digits and _.- with options on one line");
            }
        });
        Object file = section.at("include_file");
        return new PoolerSettings(
                instances,
                Objects.toString(
                        section.at("authentication", "username"),
                        AgentKeys.PGBOUNCER_AUTHENTICATION_USERNAME.defaultValue()),
                Secret.of(Objects.toString(section.at("authentication", "password"), "")),
                file == null ? null : Path.of(file.toString()).toAbsolutePath(),
                databases.isEmpty() ? Map.of("*", "") : databases,
                seconds(section, AgentKeys.PGBOUNCER_PAUSE_TIMEOUT),
                "force"
                        .equalsIgnoreCase(
                                Objects.toString(
                                        section.at("on_pause_timeout"),
                                        AgentKeys.PGBOUNCER_ON_PAUSE_TIMEOUT.defaultValue())),
                seconds(section, AgentKeys.PGBOUNCER_RESUME_TIMEOUT));
    }

    private static Duration seconds(ConfigDocument section, Key.Amount key) {
        return Duration.ofSeconds(
                Values.seconds(section.at(key.leaf())).orElse(key.defaultValue()));
    }

    private static HostPort address(String text) {
        Matcher socket = SOCKET.matcher(text.strip());
        if (socket.matches()) {
            String port = socket.group(2);
            return new HostPort(
                    List.of(socket.group(1)), port == null ? DEFAULT_PORT : Integer.parseInt(port));
        }
        return HostPort.parse(text.strip(), DEFAULT_PORT)
                .filter(address -> address.hosts().size() == 1)
                .orElseThrow(() ->
                        new IllegalArgumentException(
                                "pgbouncer.instances: '"
                                        + text
                                        + "' is not host:port or /socket/directory:port"));
    }

    /// The longest that an instance stays paused.
    ///
    /// @param expected replaces `resumeTimeout` if it is longer
    Duration longestPause(Duration expected) {
        return pauseTimeout.plus(expected.compareTo(resumeTimeout) > 0 ? expected : resumeTimeout);
    }
}
