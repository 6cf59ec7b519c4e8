package io.tamada.rest;

import io.tamada.configuration.keys.AgentKeys;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.internal.Values;
import java.nio.file.Path;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// How this member authenticates to other members and verifies their certificates.
///
/// @param credentials the basic authentication credentials; null for none
/// @param certfile the client certificate; null for none
/// @param keyfile the private key; null if it is in the certificate file
/// @param keyfilePassword the key's password; null if the key is not encrypted
/// @param cafile the CA certificates used to verify other members; null for the platform's trust
///   store
/// @param verification how the certificates of other members are verified
public record PeerSettings(
        @Nullable Credentials credentials,
        @Nullable Path certfile,
        @Nullable Path keyfile,
        @Nullable String keyfilePassword,
        @Nullable Path cafile,
        Verification verification) {

    /// Settings without credentials or certificates.
    public static final PeerSettings NONE =
            new PeerSettings(null, null, null, null, null, Verification.NONE);

    public enum Verification {
        NONE,
        /// The certificate must be signed by a trusted CA, but may have expired.
        ISSUER,
        /// The certificate must be signed by a trusted CA, and be valid now. The host name is not
        /// checked.
        CHAIN,
        /// The certificate must also match the host name.
        FULL
    }

    /// Parses the `ctl` section, falling back to `restapi` for unset values.
    ///
    /// `ctl.verify_peers` (`none`, `chain`, `full`) sets the verification. Otherwise the chain is
    /// verified if a client certificate is configured, as in Patroni. With only a CA, the issuer is
    /// verified unless `ctl.insecure` is set. The dates are then ignored, because an expired
    /// certificate must not prevent a failover.
    ///
    /// @throws IllegalArgumentException if a value is invalid; the message gives the setting, its
    ///   value and the valid values
    public static PeerSettings of(ConfigDocument ctl, ConfigDocument restapi) {
        Credentials own = Credentials.of("ctl", ctl);
        Path certfile = RestSettings.path(ctl, "certfile");
        Path cacert = RestSettings.path(ctl, "cacert");
        Path cafile = cacert != null ? cacert : RestSettings.path(restapi, "cafile");
        boolean insecure =
                Values.bool(ctl.at(AgentKeys.CTL_INSECURE.leaf()))
                        .orElse(AgentKeys.CTL_INSECURE.defaultValue());
        Object password = ctl.at("keyfile_password");
        Verification withCa = cafile == null || insecure ? Verification.NONE : Verification.ISSUER;
        return new PeerSettings(
                own != null ? own : Credentials.of("restapi", restapi),
                certfile,
                RestSettings.path(ctl, "keyfile"),
                password == null ? null : password.toString(),
                cafile,
                verification(ctl, certfile != null ? Verification.CHAIN : withCa));
    }

    private static Verification verification(ConfigDocument ctl, Verification byDefault) {
        Object raw = ctl.at("verify_peers");
        if (raw == null) {
            return byDefault;
        }
        return switch (raw.toString().toLowerCase(Locale.ROOT)) {
            case "none" -> Verification.NONE;
            case "chain" -> Verification.CHAIN;
            case "full" -> Verification.FULL;
            default ->
                    throw new IllegalArgumentException(
                            "ctl.verify_peers: '" + raw + "' is not none, chain or full");
        };
    }

    @Override
    public String toString() {
        return "PeerSettings[certfile " + certfile + ", verification " + verification + "]";
    }
}
