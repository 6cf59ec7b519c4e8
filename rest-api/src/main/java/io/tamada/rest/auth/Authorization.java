package io.tamada.rest.auth;

import io.tamada.ha.model.ClusterView;
import io.tamada.rest.Credentials;
import io.tamada.rest.RestSettings;
import io.tamada.rest.http.Request;
import io.tamada.rest.http.Response;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Who may change state: by the page in a browser, by source address, by client certificate, by
/// user and password, in this order.
public final class Authorization {

    /// How a path is guarded.
    public enum Guard {
        /// Everybody may.
        OPEN,
        /// Shows what the cluster is made of: everybody may see it, unless `authenticate_reads` is
        /// on.
        SHOWS_INSIDES,
        CHANGES_STATE,
        /// Members ask each other while the store is silent: an allowlist that consists of members
        /// alone can't be relied on then.
        MEMBERS_IN_NEED
    }

    private final RestSettings settings;
    private final Allowlist allowed;
    private final MemberAddresses members;
    private final OriginValidator pages;
    private final AuthRateLimiter guesses;

    /// @param guesses those that were made under earlier settings count as well
    public Authorization(RestSettings settings, HostNames names, AuthRateLimiter guesses) {
        this.settings = settings;
        this.members = new MemberAddresses(names);
        this.allowed = new Allowlist(settings.allowlist(), names);
        this.pages = new OriginValidator(settings);
        this.guesses = guesses;
    }

    /// Sentences about settings that could not be used.
    public List<String> problems() {
        return allowed.problems();
    }

    /// The refusal; null when the request may pass.
    ///
    /// @param view what the store last said, however long ago
    public @Nullable Response refusal(Guard guard, Request request, @Nullable ClusterView view)
            throws InterruptedException {
        if (guard == Guard.OPEN
                || (guard == Guard.SHOWS_INSIDES && !settings.authenticateReads())) {
            return null;
        }
        if (guard != Guard.SHOWS_INSIDES) {
            Response refusal = pages.refusal(request.page());
            if (refusal != null) {
                return refusal;
            }
            if (!isFromAllowedAddress(guard, request, view)) {
                return Response.text(403, "Access is denied");
            }
        }
        RestSettings.Tls tls = settings.tls();
        if (tls != null
                && tls.verifyClient() != RestSettings.VerifyClient.NONE
                && !request.clientCertificate()) {
            return Response.text(403, "client certificate required");
        }
        Credentials credentials = settings.credentials();
        return credentials == null ? null : refusal(credentials, guard, request, view);
    }

    private @Nullable Response refusal(
            Credentials wanted, Guard guard, Request request, @Nullable ClusterView view)
            throws InterruptedException {
        if (request.authorization() == null) {
            return unauthorized("no auth header received");
        }
        if (guesses.areUsedUp(request.remote()) && !isMemberInNeed(guard, request, view)) {
            return Response.text(429, "too many wrong passwords from this address")
                    .with("Retry-After", "1");
        }
        if (wanted.match(request.authorization())) {
            return null;
        }
        guesses.wrong(request.remote());
        return unauthorized("not authenticated");
    }

    /// Whoever tries passwords on a member's host must not keep that member from being heard.
    private boolean isMemberInNeed(Guard guard, Request request, @Nullable ClusterView view)
            throws InterruptedException {
        return guard == Guard.MEMBERS_IN_NEED
                && view != null
                && members.contain(request.remote(), view);
    }

    private boolean isFromAllowedAddress(Guard guard, Request request, @Nullable ClusterView view)
            throws InterruptedException {
        boolean byMembers = settings.allowlistIncludeMembers();
        boolean unrestricted =
                settings.allowlist().isEmpty() && (!byMembers || guard == Guard.MEMBERS_IN_NEED);
        return unrestricted
                || allowed.contains(request.remote())
                || (byMembers && view != null && members.contain(request.remote(), view));
    }

    private static Response unauthorized(String text) {
        return Response.text(401, text).with("WWW-Authenticate", "Basic realm=\"Patroni\"");
    }
}
