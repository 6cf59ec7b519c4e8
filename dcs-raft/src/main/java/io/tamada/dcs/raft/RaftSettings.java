package io.tamada.dcs.raft;

import io.tamada.dcs.raft.wire.Address;
import io.tamada.dcs.raft.wire.ConnectionSecurity;
import io.tamada.dcs.raft.wire.GroupSecret;
import io.tamada.ha.dcs.StoreSetting;
import io.tamada.ha.dcs.StoreSetting.Kind;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.internal.Errors;
import io.tamada.ha.model.internal.Values;
import io.tamada.io.host.HostNames;
import io.tamada.io.tls.PemTls;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/// A validated `raft` section.
///
/// @param self the address at which other nodes reach this one; null for a client without a vote or
///   data
/// @param bind the listen address; null without `self`
/// @param partners the other nodes
/// @param password shared by all nodes; null for none
/// @param alternatePassword is accepted too, while the password is being changed; null for none
/// @param tls null without TLS
/// @param tlsOptional whether connections without TLS are allowed too
record RaftSettings(
        @Nullable Address self,
        @Nullable Address bind,
        List<Address> partners,
        Path dataDir,
        @Nullable String password,
        @Nullable String alternatePassword,
        @Nullable PemTls tls,
        boolean tlsOptional,
        Timing timing) {

    private static final List<String> TIMING_KEYS =
            List.of(
                    "min_timeout",
                    "max_timeout",
                    "connection_timeout",
                    "append_entries_period",
                    "connection_retry_time",
                    "leader_fallback_timeout");

    /// The port for a URL that has none.
    static final int PORT = 2222;

    static final StoreSetting MIN_TIMEOUT =
            StoreSetting.of(
                            "min_timeout",
                            Kind.SECONDS,
                            "Minimum election timeout: how long a node waits without a leader heartbeat before it starts an election.")
                    .or("0.4");

    static final StoreSetting MAX_TIMEOUT =
            StoreSetting.of("max_timeout", Kind.SECONDS, "Maximum election timeout.").or("1.4");

    static final StoreSetting CONNECTION_TIMEOUT =
            StoreSetting.of(
                            "connection_timeout",
                            Kind.SECONDS,
                            "Timeout for a request to another node.")
                    .or("3.5");

    static final StoreSetting APPEND_ENTRIES_PERIOD =
            StoreSetting.of(
                            "append_entries_period",
                            Kind.SECONDS,
                            "Interval between leader heartbeats. If unset, the leader sends three heartbeats per election timeout.")
                    .or("0.1");

    static final StoreSetting CONNECTION_RETRY_TIME =
            StoreSetting.of("connection_retry_time", Kind.SECONDS, "Accepted for compatibility.")
                    .or("5.0");

    static final StoreSetting LEADER_FALLBACK_TIMEOUT =
            StoreSetting.of("leader_fallback_timeout", Kind.SECONDS, "Accepted for compatibility.")
                    .or("30.0");

    /// The section's settings, for validation and documentation.
    static final List<StoreSetting> DESCRIBED =
            List.of(
                    StoreSetting.of(
                            "self_addr",
                            Kind.TEXT,
                            "Address at which the other Raft nodes reach this one, as host:port. If unset, this member is a non-voting client."),
                    StoreSetting.of(
                            "bind_addr",
                            Kind.TEXT,
                            "Address on which this Raft node listens, as host:port. Defaults to self_addr."),
                    StoreSetting.of(
                                    "partner_addrs",
                                    Kind.LIST,
                                    "List of the other Raft nodes, each as host:port.")
                            .asReloadable(),
                    StoreSetting.of(
                                    "data_dir",
                                    Kind.TEXT,
                                    "Directory for the Raft log and snapshots.")
                            .or("."),
                    StoreSetting.of(
                                    "password",
                                    Kind.TEXT,
                                    "Password shared by all nodes, used to authenticate and encrypt Raft traffic. If unset, anyone who can reach the Raft port can change the cluster state, unless TLS is configured.")
                            .asSecret()
                            .asReloadable(),
                    StoreSetting.of(
                                    "alternate_password",
                                    Kind.TEXT,
                                    "A second password that is accepted, and tried if the first is rejected, while the password is being changed.")
                            .asSecret()
                            .asReloadable(),
                    StoreSetting.of(
                                    "cafile",
                                    Kind.TEXT,
                                    "CA certificate file for verifying the other nodes.")
                            .asReloadable(),
                    StoreSetting.of(
                                    "certfile",
                                    Kind.TEXT,
                                    "Certificate file of this node in PEM format. Enables TLS, which must then be configured on every member.")
                            .asReloadable(),
                    StoreSetting.of(
                                    "keyfile",
                                    Kind.TEXT,
                                    "Private key file of this node in PEM format. Defaults to certfile.")
                            .asReloadable(),
                    StoreSetting.of(
                                    "tls_optional",
                                    Kind.FLAG,
                                    "Also allows connections without TLS, while TLS is being turned on or off.")
                            .or("false")
                            .asReloadable(),
                    MIN_TIMEOUT,
                    MAX_TIMEOUT,
                    CONNECTION_TIMEOUT,
                    APPEND_ENTRIES_PERIOD,
                    CONNECTION_RETRY_TIME,
                    LEADER_FALLBACK_TIMEOUT);

    RaftSettings {
        partners = List.copyOf(partners);
    }

    /// The Raft timeouts and intervals.
    ///
    /// @param election the election timeout, to which a random part of `jitter` is added
    /// @param heartbeat the interval between leader heartbeats
    /// @param connection the request timeout
    /// @param isConfigured whether any timing setting is configured; otherwise these are the
    ///   fastest values, and [HeartbeatTiming] scales them up
    record Timing(
            Duration election,
            Duration jitter,
            Duration heartbeat,
            Duration connection,
            boolean isConfigured) {

        /// Returns the number of heartbeats per election timeout, which is how the library takes
        /// the interval. It must not be rounded down to two: a lost connection costs one heartbeat,
        /// and the next would arrive too late.
        int heartbeatsPerElection() {
            return Math.max(1, Math.round((float) election.toMillis() / heartbeat.toMillis()));
        }
    }

    /// Reads the section.
    ///
    /// @throws IllegalArgumentException for an invalid setting, with its name, its value and the
    ///   allowed values
    static RaftSettings of(ConfigDocument section) {
        Address self = address(section, "self_addr");
        Address bind = address(section, "bind_addr");
        List<Address> partners = new ArrayList<>(addresses(section.at("partner_addrs")));
        partners.remove(self);
        if (self == null && partners.isEmpty()) {
            throw new IllegalArgumentException(
                    "raft: self_addr and partner_addrs are both missing; set at least one of them, as host:port");
        }
        String dir = text(section, "data_dir");
        return new RaftSettings(
                self,
                self == null ? null : bind == null ? self : bind,
                partners,
                path("data_dir", dir == null ? "" : dir),
                text(section, "password"),
                text(section, "alternate_password"),
                tls(section),
                Values.bool(section.at("tls_optional")).orElse(false),
                timing(section));
    }

    private static @Nullable Address address(ConfigDocument section, String key) {
        String text = text(section, key);
        try {
            return text == null ? null : Address.parse(text);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("raft." + key + ": " + Errors.text(e), e);
        }
    }

    private static List<Address> addresses(@Nullable Object value) {
        List<?> parts =
                switch (value) {
                    case null -> List.of();
                    case List<?> list -> list;
                    default -> List.of(String.valueOf(value).split(","));
                };
        List<Address> addresses = new ArrayList<>();
        for (Object part : parts) {
            try {
                if (!String.valueOf(part).isBlank()) {
                    addresses.add(Address.parse(String.valueOf(part)));
                }
            } catch (IllegalArgumentException e) {
                throw new IllegalArgumentException("raft.partner_addrs: " + Errors.text(e), e);
            }
        }
        return addresses.stream().distinct().toList();
    }

    /// TLS is always mutual, so it authenticates peers even without a password.
    boolean authenticatesPeers() {
        return password != null || (tls != null && !tlsOptional);
    }

    /// Refuses a node that other hosts could use without authentication. A client opens no port.
    ///
    /// @throws IllegalArgumentException with the remedy
    void requireProtection() {
        if (bind != null && !authenticatesPeers() && !HostNames.isWrittenAsLoopback(bind.host())) {
            throw new IllegalArgumentException(
                    "raft.password: is not set, so anyone who reaches "
                            + bind
                            + " could change the cluster; set the same password on all nodes, or require TLS. For a running cluster, see \"Add a Raft password\" in docs/security.md");
        }
    }

    /// Returns the passwords and TLS settings for connections. This reads the certificate files.
    ConnectionSecurity protection() {
        SSLContext context = tls == null ? null : tls.renewingContext();
        List<GroupSecret> secrets =
                alternatePassword == null
                        ? List.of(GroupSecret.of(password))
                        : List.of(GroupSecret.of(password), GroupSecret.of(alternatePassword));
        return new ConnectionSecurity(
                secrets, context == null ? null : () -> context, tls == null || tlsOptional);
    }

    private static @Nullable PemTls tls(ConfigDocument section) {
        String ca = text(section, "cafile");
        String certificate = text(section, "certfile");
        String key = text(section, "keyfile");
        if (ca == null && certificate == null && key == null) {
            return null;
        }
        if (ca == null || certificate == null) {
            throw new IllegalArgumentException(
                    "raft: TLS requires cafile and certfile (and keyfile, unless the key is in certfile) on every member");
        }
        return new PemTls(
                "raft",
                path("cafile", ca),
                path("certfile", certificate),
                path("keyfile", key == null ? certificate : key),
                true);
    }

    private static Timing timing(ConfigDocument section) {
        double min = seconds(section, MIN_TIMEOUT);
        double max = seconds(section, MAX_TIMEOUT);
        double connection = seconds(section, CONNECTION_TIMEOUT);
        double period = seconds(section, APPEND_ENTRIES_PERIOD);
        double retry = seconds(section, CONNECTION_RETRY_TIME);
        double fallback = seconds(section, LEADER_FALLBACK_TIMEOUT);
        boolean given = TIMING_KEYS.stream().anyMatch(key -> section.at(key) != null);
        if (given) {
            require(
                    min > 3 * period,
                    "min_timeout",
                    min,
                    "more than 3 * append_entries_period = " + 3 * period);
            require(max > min, "max_timeout", max, "more than min_timeout = " + min);
            require(
                    connection >= max,
                    "connection_timeout",
                    connection,
                    "at least max_timeout = " + max);
            require(retry >= 0, "connection_retry_time", retry, "at least 0");
            require(
                    fallback > period,
                    "leader_fallback_timeout",
                    fallback,
                    "more than append_entries_period = " + period);
        }
        double election = (min + max) / 2;
        // Three heartbeats per election timeout are enough, unless more are configured.
        double heartbeat = section.at("append_entries_period") == null ? election / 3 : period;
        return new Timing(
                millis(election),
                millis((max - min) / 2),
                millis(heartbeat),
                millis(connection),
                given);
    }

    private static void require(boolean holds, String key, double value, String allowed) {
        if (!holds) {
            throw new IllegalArgumentException(
                    "raft." + key + ": is " + value + ", must be " + allowed);
        }
    }

    private static double seconds(ConfigDocument section, StoreSetting setting) {
        String key = setting.name();
        Object value = section.at(key) == null ? setting.standard() : section.at(key);
        try {
            double seconds = Double.parseDouble(String.valueOf(value));
            require(seconds >= 0 && seconds < 3600, key, seconds, "a number of seconds below 3600");
            return seconds;
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException(
                    "raft." + key + ": '" + value + "' is not a number of seconds", e);
        }
    }

    private static Duration millis(double seconds) {
        return Duration.ofMillis(Math.max(10, Math.round(seconds * 1000)));
    }

    private static @Nullable String text(ConfigDocument section, String key) {
        Object value = section.at(key);
        String text = value == null ? "" : String.valueOf(value);
        return text.isBlank() ? null : text;
    }

    private static Path path(String key, String text) {
        try {
            return Path.of(text).toAbsolutePath();
        } catch (InvalidPathException e) {
            throw new IllegalArgumentException(
                    "raft." + key + ": '" + text + "' is not a valid path", e);
        }
    }

    /// Returns all configured nodes, starting with this one.
    List<Address> nodes() {
        List<Address> all = new ArrayList<>();
        if (self != null) {
            all.add(self);
        }
        all.addAll(partners);
        return all;
    }

    @Override
    public String toString() {
        return "RaftSettings[self="
                + self
                + ", partners="
                + partners
                + ", dataDir="
                + dataDir
                + "]";
    }
}
