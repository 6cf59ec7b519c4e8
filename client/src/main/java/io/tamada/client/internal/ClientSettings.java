package io.tamada.client.internal;

import io.tamada.client.ClientException;
import io.tamada.client.InputNames;
import io.tamada.configuration.keys.AgentKeys;
import io.tamada.configuration.launch.BackendJars;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.HaTimings;
import io.tamada.ha.model.internal.Values;
import io.tamada.ha.settings.DynamicKeys;
import io.tamada.ha.settings.Key;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/// The client settings in a configuration, which may be a member's. Other keys are ignored.
public record ClientSettings(ConfigDocument document, InputNames names) {

    /// The default cluster name; null if not configured.
    public @Nullable String scope() {
        return text("scope");
    }

    String namespace() {
        String configured = text("namespace");
        return configured == null ? AgentKeys.NAMESPACE.defaultValue() : configured;
    }

    /// The Citus group of the configuration; null when it has no usable `citus` section.
    public @Nullable Integer citusGroup() {
        OptionalLong group = Values.integer(document.at("citus", "group"));
        return group.isPresent() ? Integer.valueOf((int) group.getAsLong()) : null;
    }

    public boolean isCitus() {
        return citusGroup() != null
                && (text("citus", "database") != null || text("citus", "databases") != null);
    }

    HaTimings timings() {
        return HaTimings.adjusted(
                        number(DynamicKeys.TTL),
                        number(DynamicKeys.LOOP_WAIT),
                        number(DynamicKeys.RETRY_TIMEOUT))
                .timings();
    }

    /// The credentials and TLS settings for the REST API.
    public RestAccess restAccess() {
        String credentials = credentials("ctl");
        boolean unverified =
                Values.bool(document.at("ctl", "insecure"))
                        .orElse(AgentKeys.CTL_INSECURE.defaultValue());
        String cacert = text("ctl", "cacert");
        return new RestAccess(
                credentials == null ? credentials("restapi") : credentials,
                unverified,
                cacert == null ? text("restapi", "cafile") : cacert,
                text("ctl", "certfile"),
                text("ctl", "keyfile"),
                text("ctl", "keyfile_password"));
    }

    private @Nullable String credentials(String section) {
        String user = text(section, "authentication", "username");
        String password = text(section, "authentication", "password");
        return user != null && password != null ? user + ":" + password : text(section, "auth");
    }

    /// Returns the name of the first available DCS backend that has a section in the configuration.
    ///
    /// @throws ClientException when there is none
    public String storeSection(List<String> available) {

        return available.stream()
                .filter(s -> document.root().containsKey(s))
                .findFirst()
                .orElseThrow(() ->
                        new ClientException.InvalidConfiguration(
                                BackendJars.missingFor(document)
                                        .map(missing -> "No DCS can be used: " + missing)
                                        .orElse(
                                                "No DCS is configured: %s. Installed DCS backends: %s"
                                                        .formatted(
                                                                names.howToConfigureDcs(),
                                                                available)),
                                null));
    }

    @Nullable String text(String... path) {
        Object value = document.at(path);
        return value == null || value.toString().isEmpty() ? null : value.toString();
    }

    private long number(Key.Amount key) {
        return Values.integer(document.at(key.path())).orElse(key.defaultValue());
    }
}
