package io.tamada.rest.auth;

import io.tamada.ha.model.ClusterView;
import io.tamada.rest.Credentials;
import io.tamada.rest.RestSettings;
import io.tamada.rest.http.Request;
import io.tamada.rest.http.Response;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Authorizes requests. Checks the browser origin, source address, client certificate and password,
/// in that order.
public final class Authorization {

    /// The access level of a route.
    public enum AccessLevel {
        /// No restrictions.
        OPEN,
        /// Reads cluster details. Unrestricted unless `authenticate_reads` is on.
        READS_DETAILS,
        /// Reads the dynamic configuration, which can contain secrets. Needs what a change needs,
        /// unless `public_config` is on.
        READS_CONFIG,
        CHANGES_STATE,
        /// Events that the members of another Citus group send.
        GROUP_EVENT,
        /// Failsafe requests between members. The DCS is unreachable then, so an allowlist that
        /// consists only of members is unreliable.
        FAILSAFE
    }

    /// Returns the response for a host that is not a member's, when no password, client certificate
    /// or allowlist is configured.
    public static Response nonMemberRefusal(Request request) {
        return Response.text(
                403,
                "Access is denied: "
                        + request.remote().getHostAddress()
                        + " is not the host of a member. To allow other hosts, set"
                        + " restapi.authentication, restapi.verify_client or restapi.allowlist");
    }

    private final RestSettings settings;
    private final boolean publicConfig;
    private final MemberHosts memberHosts;
    private final List<Credentials> accepted;
    private final Allowlist allowed;
    private final HostAddressCache names;
    private final OriginValidator origins;
    private final AuthRateLimiter rateLimiter;

    /// @param accepted empty if no password is needed
    /// @param rateLimiter shared across reloads, so that earlier failed attempts still count
    public Authorization(
            RestSettings settings,
            List<Credentials> accepted,
            boolean publicConfig,
            HostAddressCache names,
            MemberHosts memberHosts,
            AuthRateLimiter rateLimiter) {
        this.settings = settings;
        this.accepted = accepted;
        this.publicConfig = publicConfig;
        this.memberHosts = memberHosts;
        this.names = names;
        this.allowed = new Allowlist(settings.allowlist(), names);
        this.origins = new OriginValidator(settings);
        this.rateLimiter = rateLimiter;
    }

    /// Returns a message for each setting that could not be used.
    public List<String> problems() {
        return allowed.problems();
    }

    /// Returns the error response, or null if the request is allowed.
    ///
    /// @param view the last cluster state read from the DCS, regardless of its age
    public @Nullable Response refusal(
            AccessLevel accessLevel, Request request, @Nullable ClusterView view)
            throws InterruptedException {
        if (accessLevel == AccessLevel.READS_CONFIG) {
            return refusal(
                    publicConfig ? AccessLevel.READS_DETAILS : AccessLevel.CHANGES_STATE,
                    request,
                    view);
        }
        if (accessLevel == AccessLevel.OPEN
                || (accessLevel == AccessLevel.READS_DETAILS && !settings.authenticateReads())) {
            return null;
        }
        if (accessLevel != AccessLevel.READS_DETAILS) {
            Response refusal = origins.refusal(request.browserHeaders());
            if (refusal != null) {
                return refusal;
            }
            if (!isFromAllowedAddress(accessLevel, request, view)) {
                return Response.text(403, "Access is denied");
            }
        }
        if (accessLevel == AccessLevel.CHANGES_STATE
                && settings.admitsOnlyMembers()
                && !memberHosts.includes(request.remote(), view)) {
            return nonMemberRefusal(request);
        }
        if (settings.verifiesClients() && !request.clientCertificate()) {
            return Response.text(403, "client certificate required");
        }
        return accepted.isEmpty() ? null : passwordRefusal(accessLevel, request, view);
    }

    /// Whether [#refusal] leaves it to the caller to check the sender that the body names.
    public boolean dependsOnSender(AccessLevel accessLevel) {
        // An allowlist that consists only of members does not apply to failsafe requests.
        return accessLevel == AccessLevel.FAILSAFE
                ? accepted.isEmpty()
                        && !settings.verifiesClients()
                        && settings.allowlist().isEmpty()
                : accessLevel == AccessLevel.GROUP_EVENT && settings.admitsOnlyMembers();
    }

    private @Nullable Response passwordRefusal(
            AccessLevel accessLevel, Request request, @Nullable ClusterView view)
            throws InterruptedException {
        String header = request.authorization();
        if (header == null) {
            return unauthorized(request, "no auth header received");
        }
        // Password guessing from a member's host must not block that member's failsafe requests.
        if (rateLimiter.isLimited(request.remote())
                && !(accessLevel == AccessLevel.FAILSAFE && isFromMember(request, view))) {
            return Response.text(
                            429,
                            "too many failed authentication attempts from this address; try again later")
                    .with("Retry-After", "1");
        }
        if (accepted.stream().anyMatch(credentials -> credentials.match(header))) {
            return null;
        }
        rateLimiter.recordFailure(request.remote());
        return unauthorized(request, "not authenticated");
    }

    private boolean isFromMember(Request request, @Nullable ClusterView view)
            throws InterruptedException {
        return view != null
                && new Allowlist(MemberAddresses.ofAgents(view), names).contains(request.remote());
    }

    private boolean isFromAllowedAddress(
            AccessLevel accessLevel, Request request, @Nullable ClusterView view)
            throws InterruptedException {
        boolean byMembers = settings.allowlistIncludeMembers();
        boolean unrestricted =
                settings.allowlist().isEmpty()
                        && (!byMembers || accessLevel == AccessLevel.FAILSAFE);
        return unrestricted
                || allowed.contains(request.remote())
                || (byMembers && isFromMember(request, view));
    }

    /// Returns a 401 response. The console asks for the password itself, so it gets an
    /// authentication scheme that browsers do not know. For `Basic`, they would show their own
    /// prompt.
    private static Response unauthorized(Request request, String text) {
        String scheme = "same-origin".equals(request.browserHeaders().site()) ? "Console" : "Basic";
        return Response.text(401, text).with("WWW-Authenticate", scheme + " realm=\"Patroni\"");
    }
}
