package io.tamada.rest;

import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.Values;
import io.tamada.rest.http.CipherSuites;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The `restapi` section, understood.
///
/// @param listen where to accept connections
/// @param connectAddress where others reach this member
/// @param credentials what state-changing requests need; null for nothing
/// @param tls null for plain HTTP
/// @param allowlist hosts, addresses and networks that may change state; with an empty list
///   everybody may
/// @param allowlistIncludeMembers the addresses of the cluster's members count as listed
/// @param authenticateReads what shows the cluster's insides needs the credentials, too
/// @param extraHeaders added to every answer that has headers
/// @param serverTokens how much the `Server` header tells
/// @param backlog connections that wait to be accepted
/// @param limits what a client may use
/// @param trustedOrigins web sites whose pages may command this member beside its own console, such
///   as `https://tamada.example.com`
public record RestSettings(
        HostPort listen,
        HostPort connectAddress,
        @Nullable Credentials credentials,
        @Nullable Tls tls,
        List<String> allowlist,
        boolean allowlistIncludeMembers,
        boolean authenticateReads,
        Map<String, String> extraHeaders,
        ServerTokens serverTokens,
        int backlog,
        Limits limits,
        Set<String> trustedOrigins) {

    private static final String SECTION = "restapi";

    /// When this many wait already, the next one tries again after a second: five, as Patroni has
    /// it, are reached by any burst of health checks.
    private static final int BACKLOG_DEFAULT = 1024;

    private static final int BACKLOG_MAX = 4096;

    public RestSettings {
        allowlist = List.copyOf(allowlist);
        extraHeaders = Map.copyOf(extraHeaders);
        trustedOrigins = Set.copyOf(trustedOrigins);
    }

    public enum ServerTokens {
        ORIGINAL,
        MINIMAL,
        PRODUCT_ONLY;

        public String header() {
            return switch (this) {
                case ORIGINAL ->
                        "Tamada/" + ProductVersion.OWN + " Java/" + Runtime.version().feature();
                case MINIMAL -> "Tamada/" + ProductVersion.OWN;
                case PRODUCT_ONLY -> "Tamada";
            };
        }
    }

    public enum VerifyClient {
        NONE,
        /// A certificate is asked for, and needed only to change state.
        OPTIONAL,
        /// Nobody without a certificate gets through the handshake.
        REQUIRED
    }

    /// @param keyfile null when the key is in the certificate's file
    /// @param keyfilePassword null for a key that isn't encrypted
    /// @param cafile who signs clients' certificates; null to trust none
    /// @param ciphers Java's names of cipher suites; empty for the platform's choice
    public record Tls(
            Path certfile,
            @Nullable Path keyfile,
            @Nullable String keyfilePassword,
            @Nullable Path cafile,
            VerifyClient verifyClient,
            List<String> ciphers) {

        public Tls {
            ciphers = List.copyOf(ciphers);
        }

        @Override
        public String toString() {
            return "Tls[" + certfile + ", verify_client " + verifyClient + "]";
        }
    }

    /// @param bodyBytesMax longest request body
    /// @param transferSecondsMax longest time to receive a request, and to send an answer
    public record Limits(int bodyBytesMax, int transferSecondsMax) {
        public static final Limits DEFAULT = new Limits(1 << 20, 10);
    }

    /// A plain HTTP server on this address, for anybody.
    public static RestSettings on(HostPort listen) {
        return new RestSettings(
                listen,
                listen,
                null,
                null,
                List.of(),
                false,
                false,
                Map.of(),
                ServerTokens.ORIGINAL,
                BACKLOG_DEFAULT,
                Limits.DEFAULT,
                Set.of());
    }

    /// Where peers ask this member: what it publishes as `api_url`.
    public String apiUrl() {
        return (tls == null ? "http://" : "https://") + connectAddress + "/patroni";
    }

    /// Reads the section.
    ///
    /// @throws IllegalArgumentException for a setting that is missing or wrong: its name, its
    ///   value, what is allowed
    public static RestSettings of(ConfigDocument section) {
        Object listen = section.at("listen");
        if (listen == null) {
            throw new IllegalArgumentException(
                    "restapi.listen: is missing; must be of the form host:port");
        }
        HostPort address = HostPort.parse("restapi.listen", listen.toString());
        Object connect = section.at("connect_address");
        Tls tls = tls(section);
        return new RestSettings(
                address,
                connect == null ? address : connectAddress(connect.toString(), tls != null),
                Credentials.of(SECTION, section),
                tls,
                texts(section, "allowlist", "a list of host names, addresses and networks"),
                flag(section, "allowlist_include_members"),
                authenticateReads(section, tls),
                headers(section, tls != null),
                tokens(section),
                (int) number(section, "request_queue_size", BACKLOG_DEFAULT, 0, BACKLOG_MAX),
                Limits.DEFAULT,
                origins(section));
    }

    /// Without a port it is that of the URL's scheme.
    private static HostPort connectAddress(String text, boolean tls) {
        boolean hostOnly = text.matches("[^:\\s]+|\\[.*]");
        return HostPort.parse(
                "restapi.connect_address", hostOnly ? text + (tls ? ":443" : ":80") : text);
    }

    private static boolean authenticateReads(ConfigDocument section, @Nullable Tls tls) {
        boolean wanted = flag(section, "authenticate_reads");
        if (wanted
                && Credentials.of(SECTION, section) == null
                && (tls == null || tls.verifyClient() == VerifyClient.NONE)) {
            throw new IllegalArgumentException(
                    "restapi.authenticate_reads: true needs restapi.authentication or"
                            + " restapi.verify_client: there is nothing to tell readers by");
        }
        return wanted;
    }

    private static @Nullable Tls tls(ConfigDocument section) {
        Path certfile = path(section, "certfile");
        VerifyClient verify = verifyClient(section);
        if (certfile == null) {
            return null;
        }
        Object password = section.at("keyfile_password");
        return new Tls(
                certfile,
                path(section, "keyfile"),
                password == null ? null : password.toString(),
                path(section, "cafile"),
                verify,
                ciphers(section));
    }

    private static List<String> ciphers(ConfigDocument section) {
        Object raw = section.at("ciphers");
        if (raw == null) {
            return List.of();
        }
        List<String> suites = CipherSuites.selected(raw.toString());
        if (suites.isEmpty()) {
            throw wrong(
                    "ciphers",
                    raw,
                    "a list of cipher suites as OpenSSL reads it, for example HIGH:!aNULL");
        }
        return suites;
    }

    private static VerifyClient verifyClient(ConfigDocument section) {
        Object raw = section.at("verify_client");
        String text = raw == null ? "none" : raw.toString().toLowerCase(Locale.ROOT);
        return switch (text) {
            case "none" -> VerifyClient.NONE;
            case "optional" -> VerifyClient.OPTIONAL;
            case "required" -> VerifyClient.REQUIRED;
            default -> throw wrong("verify_client", text, "none, optional or required");
        };
    }

    private static ServerTokens tokens(ConfigDocument section) {
        Object raw = section.at("server_tokens");
        String text = raw == null ? "original" : raw.toString().toLowerCase(Locale.ROOT);
        return switch (text) {
            case "original" -> ServerTokens.ORIGINAL;
            case "minimal" -> ServerTokens.MINIMAL;
            case "productonly" -> ServerTokens.PRODUCT_ONLY;
            default -> throw wrong("server_tokens", text, "Original, Minimal or ProductOnly");
        };
    }

    private static Map<String, String> headers(ConfigDocument section, boolean tls) {
        Map<String, String> result = new LinkedHashMap<>();
        for (String key :
                tls
                        ? List.of("http_extra_headers", "https_extra_headers")
                        : List.of("http_extra_headers")) {
            Object raw = section.at(key);
            if (raw != null && !(raw instanceof Map<?, ?>)) {
                throw wrong(key, raw, "a mapping of header names to values");
            }
            section.section(key)
                    .root()
                    .forEach((name, value) -> {
                        String text = String.valueOf(value);
                        if (!name.matches("[!#$%&'*+.^_`|~0-9A-Za-z-]+")
                                || !text.matches("[\\t\\x20-\\x7e]*")) {
                            throw wrong(
                                    key + "." + name,
                                    text,
                                    "a header of printable ASCII characters in one line");
                        }
                        result.put(name, text);
                    });
        }
        return result;
    }

    private static Set<String> origins(ConfigDocument section) {
        String key = "trusted_origins";
        String allowed = "a list of origins such as https://tamada.example.com";
        Set<String> result = new HashSet<>();
        for (String text : texts(section, key, allowed)) {
            if (!text.matches("(?i)https?://[^/?#@\\s]+")) {
                throw wrong(key, text, allowed);
            }
            result.add(text.toLowerCase(Locale.ROOT));
        }
        return result;
    }

    private static List<String> texts(ConfigDocument section, String key, String allowed) {
        Object raw = section.at(key);
        List<String> result = new ArrayList<>();
        switch (raw) {
            case null -> {}
            case List<?> list -> list.forEach(item -> result.add(String.valueOf(item).strip()));
            case String text when !text.isBlank() ->
                    result.addAll(List.of(text.strip().split("\\s*,\\s*")));
            default -> throw wrong(key, raw, allowed);
        }
        return result;
    }

    private static @Nullable Path path(ConfigDocument section, String key) {
        Object raw = section.at(key);
        return raw == null || raw.toString().isBlank() ? null : Path.of(raw.toString());
    }

    private static boolean flag(ConfigDocument section, String key) {
        Object raw = section.at(key);
        return raw != null && Values.bool(raw).orElseThrow(() -> wrong(key, raw, "true or false"));
    }

    private static long number(
            ConfigDocument section, String key, long fallback, long min, long max) {
        Object raw = section.at(key);
        if (raw == null) {
            return fallback;
        }
        long value = Values.integer(raw).orElse(min - 1);
        if (value < min || value > max) {
            throw wrong(key, raw, "a number from " + min + " to " + max);
        }
        return value;
    }

    private static IllegalArgumentException wrong(String key, Object value, String allowed) {
        return new IllegalArgumentException(
                "restapi." + key + ": '" + value + "' is not " + allowed);
    }
}
