package io.tamada.rest;

import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.Values;
import io.tamada.ha.settings.AgentKeys;
import java.util.List;
import java.util.Objects;

/// What the REST API accepts besides its [RestSettings], while the members and their clients are
/// changed one at a time.
public final class RestTransition {
    /// Nothing is being changed.
    public static final RestTransition NONE = of(ConfigDocument.EMPTY);

    private final String alternatePassword;
    private final boolean tlsOptional;

    private RestTransition(ConfigDocument section) {
        alternatePassword =
                Objects.toString(section.at("authentication", "alternate_password"), "");
        tlsOptional =
                Values.bool(section.at(AgentKeys.RESTAPI_TLS_OPTIONAL.leaf()))
                        .orElse(AgentKeys.RESTAPI_TLS_OPTIONAL.defaultValue());
    }

    /// Reads `authentication.alternate_password` and `tls_optional` of the `restapi` section.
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

    boolean tlsOptional() {
        return tlsOptional;
    }
}
