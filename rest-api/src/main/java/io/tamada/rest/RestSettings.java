package io.tamada.rest;

import io.tamada.configuration.keys.AgentKeys;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.internal.Values;
import io.tamada.ha.settings.Key;
import io.tamada.rest.http.CipherSuites;
import io.tamada.rest.internal.ProductVersion;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The parsed `restapi` section.
///
/// @param listen the address on which to accept connections
/// @param connectAddress the address at which other members reach this member
/// @param credentials the credentials required for requests that change state; null for none
/// @param tls the TLS settings; null for plain HTTP
/// @param allowlist the hosts, addresses and networks that may change state; an empty list allows
///   all that have the credentials or a client certificate, or else only the members' hosts
/// @param allowlistIncludeMembers whether the addresses of cluster members are added to the
///   allowlist
/// @param authenticateReads whether requests that read cluster details also require authentication
/// @param extraHeaders the headers added to every response
/// @param serverTokens the level of detail in the `Server` header
/// @param backlog the maximum number of connections waiting to be accepted
/// @param limits the limits on requests
/// @param trustedOrigins the browser origins that may change state in addition to the member's own
///   console, such as `https://tamada.example.com`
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
        /// A client certificate is requested, but required only for requests that change state.
        OPTIONAL,
        /// The TLS handshake fails without a client certificate.
        REQUIRED
    }

    /// The server's TLS settings.
    ///
    /// @param keyfile the private key; null if it is in the certificate file
    /// @param keyfilePassword the key's password; null if the key is not encrypted
    /// @param cafile the CA certificates used to verify clients; null to trust none
    /// @param ciphers the Java names of the cipher suites; empty for the platform default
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

    /// Limits on requests.
    ///
    /// @param bodyBytesMax the maximum size of a request body
    /// @param handshakeTimeout how long the server waits for a client during the TLS handshake
    /// @param requestTimeout how long a client may send nothing, or read nothing
    public record Limits(int bodyBytesMax, Duration handshakeTimeout, Duration requestTimeout) {
        public static final Limits DEFAULT = of(ConfigDocument.EMPTY);

        private static Limits of(ConfigDocument section) {
            return new Limits(
                    (int) number(section, AgentKeys.RESTAPI_MAX_REQUEST_BODY_SIZE),
                    Duration.ofSeconds(number(section, AgentKeys.RESTAPI_HANDSHAKE_TIMEOUT)),
                    Duration.ofSeconds(number(section, AgentKeys.RESTAPI_REQUEST_TIMEOUT)));
        }

        /// Returns the time in which a request must be received, or a response sent. It stops a
        /// client that keeps sending or reading, but too slowly.
        public Duration transferTimeout() {
            return Collections.max(
                    List.of(Duration.ofSeconds(10), handshakeTimeout, requestTimeout));
        }
    }

    /// Returns settings for plain HTTP on this address. Only the members' hosts may change state.
    public static RestSettings on(HostPort listen) {
        return of(ConfigDocument.EMPTY.with("listen", listen.toString()));
    }

    /// Returns the URL that this member publishes as `api_url` for other members.
    public String apiUrl() {
        return (tls == null ? "http://" : "https://") + connectAddress + "/patroni";
    }

    /// Whether only this host and the other members may change state and read the dynamic
    /// configuration, because no password, client certificate or allowlist is configured.
    public boolean admitsOnlyMembers() {
        return credentials == null
                && !verifiesClients()
                && allowlist.isEmpty()
                && !allowlistIncludeMembers;
    }

    /// Whether requests that change state need a client certificate.
    public boolean verifiesClients() {
        return tls != null && tls.verifyClient() != VerifyClient.NONE;
    }

    /// Parses the section.
    ///
    /// @throws IllegalArgumentException if a setting is missing or invalid; the message gives the
    ///   setting, its value and the valid values
    public static RestSettings of(ConfigDocument section) {
        Object listen = section.at("listen");
        if (listen == null) {
            throw new IllegalArgumentException("restapi.listen: is not set; expected host:port");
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
                flag(section, AgentKeys.RESTAPI_ALLOWLIST_INCLUDE_MEMBERS),
                authenticateReads(section, tls),
                headers(section, tls != null),
                tokens(section),
                (int) number(section, AgentKeys.RESTAPI_REQUEST_QUEUE_SIZE),
                Limits.of(section),
                origins(section));
    }

    /// The port defaults to that of the URL scheme.
    private static HostPort connectAddress(String text, boolean tls) {
        boolean hostOnly = text.matches("[^:\\s]+|\\[.*]");
        return HostPort.parse(
                "restapi.connect_address", hostOnly ? text + (tls ? ":443" : ":80") : text);
    }

    private static boolean authenticateReads(ConfigDocument section, @Nullable Tls tls) {
        boolean wanted = flag(section, AgentKeys.RESTAPI_AUTHENTICATE_READS);
        if (wanted
                && Credentials.of(SECTION, section) == null
                && (tls == null || tls.verifyClient() == VerifyClient.NONE)) {
            throw new IllegalArgumentException(
                    "restapi.authenticate_reads: requires restapi.authentication or restapi.verify_client; set one of them");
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
            throw invalidSetting("ciphers", raw, "an OpenSSL cipher list, for example HIGH:!aNULL");
        }
        return suites;
    }

    private static VerifyClient verifyClient(ConfigDocument section) {
        String text = word(section, AgentKeys.RESTAPI_VERIFY_CLIENT);
        return switch (text) {
            case "none" -> VerifyClient.NONE;
            case "optional" -> VerifyClient.OPTIONAL;
            case "required" -> VerifyClient.REQUIRED;
            default -> throw invalidSetting("verify_client", text, "none, optional or required");
        };
    }

    private static ServerTokens tokens(ConfigDocument section) {
        String text = word(section, AgentKeys.RESTAPI_SERVER_TOKENS);
        return switch (text) {
            case "original" -> ServerTokens.ORIGINAL;
            case "minimal" -> ServerTokens.MINIMAL;
            case "productonly" -> ServerTokens.PRODUCT_ONLY;
            default ->
                    throw invalidSetting("server_tokens", text, "Original, Minimal or ProductOnly");
        };
    }

    private static Map<String, String> headers(ConfigDocument section, boolean tls) {
        Map<String, String> result = headers(section, "http_extra_headers");
        if (tls) {
            result.putAll(headers(section, "https_extra_headers"));
        }
        return result;
    }

    private static Map<String, String> headers(ConfigDocument section, String key) {
        Object raw = section.at(key);
        if (raw != null && !(raw instanceof Map<?, ?>)) {
            throw invalidSetting(key, raw, "a mapping of header names to values");
        }
        Map<String, String> result = new LinkedHashMap<>();
        for (String name : section.section(key).root().keySet()) {
            String text = String.valueOf(section.at(key, name));
            if (!name.matches("[!#$%&'*+.^_`|~0-9A-Za-z-]+")
                    || !text.matches("[\\t\\x20-\\x7e]*")) {
                throw invalidSetting(
                        key + "." + name,
                        text,
                        "a single-line header of printable ASCII characters");
            }
            result.put(name, text);
        }
        return result;
    }

    private static Set<String> origins(ConfigDocument section) {
        String key = "trusted_origins";
        String allowed = "a list of origins such as https://tamada.example.com";
        Set<String> result = new HashSet<>();
        for (String text : texts(section, key, allowed)) {
            if (!text.matches("(?i)https?://[^/?#@\\s]+")) {
                throw invalidSetting(key, text, allowed);
            }
            result.add(text.toLowerCase(Locale.ROOT));
        }
        return result;
    }

    private static List<String> texts(ConfigDocument section, String key, String allowed) {
        Object raw = section.at(key);
        return switch (raw) {
            case null -> List.of();
            case List<?> list -> list.stream().map(item -> String.valueOf(item).strip()).toList();
            case String text when !text.isBlank() -> List.of(text.strip().split("\\s*,\\s*"));
            default -> throw invalidSetting(key, raw, allowed);
        };
    }

    static @Nullable Path path(ConfigDocument section, String key) {
        Object raw = section.at(key);
        return raw == null || raw.toString().isBlank() ? null : Path.of(raw.toString());
    }

    private static String word(ConfigDocument section, Key.Choice key) {
        return Objects.toString(section.at(key.leaf()), key.defaultValue())
                .toLowerCase(Locale.ROOT);
    }

    private static boolean flag(ConfigDocument section, Key.Flag key) {
        Object raw = section.at(key.leaf());
        return raw == null
                ? key.defaultValue()
                : Values.bool(raw)
                        .orElseThrow(() -> invalidSetting(key.leaf(), raw, "true or false"));
    }

    private static long number(ConfigDocument section, Key.Amount key) {
        Object raw = section.at(key.leaf());
        if (raw == null) {
            return key.defaultValue();
        }
        long value = Values.integer(raw).orElse(key.min() - 1);
        if (!key.allows(value)) {
            throw invalidSetting(
                    key.leaf(), raw, "a number from " + key.min() + " to " + key.max());
        }
        return value;
    }

    private static IllegalArgumentException invalidSetting(
            String key, Object value, String allowed) {
        return new IllegalArgumentException(
                "restapi." + key + ": '" + value + "' is not " + allowed);
    }
}
