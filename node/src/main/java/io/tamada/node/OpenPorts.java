package io.tamada.node;

import io.tamada.configuration.Finding;
import io.tamada.configuration.HostPort;
import io.tamada.configuration.LocalConfiguration;
import io.tamada.dcs.identity.HostNames;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Finds ports that accept commands from other hosts without authentication.
final class OpenPorts {

    private OpenPorts() {}

    /// Returns a warning if the REST API requires neither a password nor a client certificate, and
    /// has no allowlist.
    static Optional<Finding> restApi(LocalConfiguration local) {
        String verify = text(local, "restapi", "verify_client");
        boolean certificates =
                text(local, "restapi", "certfile") != null
                        && verify != null
                        && !verify.equalsIgnoreCase("none");
        boolean allowlist =
                local.flag(false, "restapi", "allowlist_include_members")
                        || text(local, "restapi", "allowlist") != null;
        return certificates || allowlist || local.basicAuthentication("restapi").isPresent()
                ? Optional.empty()
                : exposed(
                        local,
                        "restapi",
                        "listen",
                        "the REST API accepts commands without authentication on a non-loopback"
                                + " address; set restapi.authentication or restapi.verify_client");
    }

    private static Optional<Finding> exposed(
            LocalConfiguration local, String section, String key, String warning) {
        return Optional.ofNullable(text(local, section, key))
                .flatMap(address -> HostPort.parse(address, 1))
                .filter(address ->
                        address.isWildcard()
                                || !address.hosts().stream().allMatch(HostNames::isLoopback))
                .map(_ ->
                        new Finding(
                                Finding.Severity.NOTICE,
                                local.placeOf(section, key),
                                section + "." + key,
                                warning));
    }

    /// Returns null for a missing or empty setting.
    private static @Nullable String text(LocalConfiguration local, String section, String key) {
        Object value = local.document().at(section, key);
        boolean empty = value == null || value.toString().isBlank() || value.equals(List.of());
        return empty ? null : String.valueOf(value);
    }
}
