package io.tamada.rest;

import io.tamada.configuration.keys.AgentKeys;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.internal.Values;
import io.tamada.ha.settings.Key;
import java.util.List;
import java.util.Objects;

/// The settings that relax the [RestSettings]. They let the members and their clients change the
/// password or TLS one at a time, and let clients read the dynamic configuration without a login.
public final class RestTransition {
    /// The defaults, which relax nothing.
    public static final RestTransition NONE = of(ConfigDocument.EMPTY);

    private final String alternatePassword;
    private final boolean tlsOptional;
    private final boolean publicConfig;

    private RestTransition(ConfigDocument section) {
        alternatePassword =
                Objects.toString(section.at("authentication", "alternate_password"), "");
        tlsOptional = flag(section, AgentKeys.RESTAPI_TLS_OPTIONAL);
        publicConfig = flag(section, AgentKeys.RESTAPI_PUBLIC_CONFIG);
    }

    private static boolean flag(ConfigDocument section, Key.Flag key) {
        return Values.bool(section.at(key.leaf())).orElse(key.defaultValue());
    }

    /// Reads `authentication.alternate_password`, `tls_optional` and `public_config` of the
    /// `restapi` section.
    public static RestTransition of(ConfigDocument section) {
        return new RestTransition(section);
    }

    /// Returns the credentials that a client may present; empty if it needs none.
    List<Credentials> accepted(RestSettings settings) {
        Credentials own = settings.credentials();
        if (own == null) {
            return List.of();
        }
        return alternatePassword.isBlank()
                ? List.of(own)
                : List.of(own, new Credentials(own.user(), alternatePassword));
    }

    boolean publicConfig() {
        return publicConfig;
    }

    boolean tlsOptional() {
        return tlsOptional;
    }
}
