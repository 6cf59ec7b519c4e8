package io.tamada.dcs.consul;

import io.tamada.dcs.KeyValueStore;
import io.tamada.dcs.KeyValueStore.Entry;
import io.tamada.dcs.KeyValueStore.Session;
import io.tamada.dcs.KeyValueStore.SessionResult;
import io.tamada.ha.time.Deadline;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.kiwiproject.consul.model.kv.Value;
import org.kiwiproject.consul.model.session.ImmutableSession;
import org.kiwiproject.consul.model.session.SessionInfo;
import org.kiwiproject.consul.option.ConsistencyMode;

/// Opens and renews Consul sessions.
///
/// Consul expires a session after twice its TTL without a renewal, and restarts that timer when the
/// Consul leader changes. Sessions are therefore opened with half of `ttl`, as in Patroni.
final class ConsulSessions {

    /// Consul rejects session TTLs below 10 s unless `session_ttl_min` is lowered.
    static final Duration TTL_MIN = Duration.ofSeconds(20);

    private static final System.Logger LOG = System.getLogger(ConsulSessions.class.getName());
    private static final int FACTOR = 2;

    /// Extracts the minimum TTL from an error such as `must be between [10s=10000000000,
    /// 24h0m0s=86400000000000]`.
    private static final Pattern LIMITS =
            Pattern.compile("Invalid Session TTL.*between \\[([0-9a-zµ.]+)");

    private static final Pattern PART = Pattern.compile("([0-9.]+)(h|ms|m|s)");

    private final ConsulAgent agent;
    private final ConsulKeys keys;
    private final String name;
    private final List<String> checks;
    private volatile Duration minimumSessionTtl = Duration.ZERO;
    private volatile @Nullable Origin latest;

    /// A session and the address of the Consul agent through which it was opened.
    private record Origin(Session session, URI agent) {}

    ConsulSessions(ConsulAgent agent, ConsulKeys keys, String name, List<String> checks) {
        this.agent = agent;
        this.keys = keys;
        this.name = name;
        this.checks = List.copyOf(checks);
    }

    SessionResult open(Duration ttl, Deadline by) throws InterruptedException {
        Duration half = Duration.ofMillis((ttl.toMillis() + FACTOR - 1) / FACTOR);
        Duration wanted = half.compareTo(minimumSessionTtl) < 0 ? minimumSessionTtl : half;
        SessionResult result = openWithSessionTtl(wanted, by);
        if (result instanceof SessionResult.Lost(String reason)) {
            Duration shortest = minimumTtlIn(reason);
            if (shortest != null && shortest.compareTo(wanted) > 0) {
                minimumSessionTtl = shortest;
                LOG.log(
                        System.Logger.Level.WARNING,
                        "ttl is {0} s, but the minimum in Consul is {1} s (twice its session_ttl_min); using the minimum",
                        ttl.toMillis() / 1000.0,
                        shortest.multipliedBy(FACTOR).toMillis() / 1000.0);
                return openWithSessionTtl(shortest, by);
            }
        }
        return result;
    }

    private SessionResult openWithSessionTtl(Duration half, Deadline by)
            throws InterruptedException {
        ImmutableSession session =
                ImmutableSession.builder()
                        .name(name)
                        .checks(checks)
                        .lockDelay("0s")
                        .behavior("delete")
                        .ttl(half.toMillis() + "ms")
                        .build();
        URI address = agent.address();
        SessionResult result =
                switch (agent.createSession(session, by)) {
                    case ConsulReply.NoResponse(String problem, _) ->
                            new SessionResult.Unknown(problem);
                    case ConsulReply.Answered<String> answered -> granted(answered, half);
                };
        if (result instanceof SessionResult.Granted(Session opened)) {
            latest = new Origin(opened, address);
        }
        return result;
    }

    /// Whether the session was opened through a Consul agent other than the one now in use. A
    /// session belongs to the node of the agent that created it, and ends as soon as that node
    /// leaves, whichever agent renews it.
    boolean isOutdated(Session session) {
        Origin origin = latest;
        return origin != null
                && origin.session().equals(session)
                && !origin.agent().equals(agent.address());
    }

    private static SessionResult granted(ConsulReply.Answered<String> answered, Duration half) {
        String id = answered.value();
        if (answered.isOk() && id != null) {
            return new SessionResult.Granted(new Session(id, half.multipliedBy(FACTOR)));
        }
        boolean isRefused =
                answered.isRefusal()
                        || answered.error().contains("Invalid Session TTL")
                        || answered.error().contains("Check '")
                        || answered.error().contains("Missing check");
        return isRefused
                ? new SessionResult.Lost(answered.problem())
                : new SessionResult.Unknown(answered.problem());
    }

    /// Returns the minimum TTL named in a refusal, or null if the refusal has another cause.
    static @Nullable Duration minimumTtlIn(String refusal) {
        Matcher limits = LIMITS.matcher(refusal);
        if (!limits.find()) {
            return null;
        }
        double seconds = 0;
        Matcher part = PART.matcher(limits.group(1));
        while (part.find()) {
            double number = Double.parseDouble(part.group(1));
            seconds +=
                    switch (part.group(2)) {
                        case "h" -> number * 3600;
                        case "m" -> number * 60;
                        case "ms" -> number / 1000;
                        default -> number;
                    };
        }
        return Duration.ofMillis(Math.round(seconds * 1000));
    }

    /// Renews a session that a leader lease depends on.
    ///
    /// A Consul leader renews sessions without asking the other servers, even after they have
    /// replaced it. A consistent read therefore comes first. It proves that the server was still
    /// the leader during this call, so any new leader starts the session's timer after the call
    /// began. A read after the renewal would not prove this, because the new leader could answer
    /// it. This assumes that the local agent does not switch from the new leader back to the former
    /// one between the two requests.
    SessionResult renew(Session session, @Nullable String ownedKey, Deadline by)
            throws InterruptedException {
        return switch (agent.readSession(session.id(), by)) {
            case ConsulReply.NoResponse(String problem, _) -> new SessionResult.Unknown(problem);
            case ConsulReply.Answered<Optional<SessionInfo>> answered when !answered.isOk() ->
                    new SessionResult.Unknown(answered.problem());
            case ConsulReply.Answered<Optional<SessionInfo>> _ -> {
                SessionResult kept = keep(session, by);
                yield ownedKey != null && kept instanceof SessionResult.Granted
                        ? checkOwnership(session, ownedKey, by)
                        : kept;
            }
        };
    }

    /// Renews a session without confirming the Consul leader.
    SessionResult keep(Session session, Deadline by) throws InterruptedException {
        return switch (agent.renewSession(session.id(), by)) {
            case ConsulReply.NoResponse(String problem, _) -> new SessionResult.Unknown(problem);
            case ConsulReply.Answered<Optional<SessionInfo>> answered
                    when answered.status() == 404 ->
                    confirmLost(session, by);
            case ConsulReply.Answered<Optional<SessionInfo>> answered when !answered.isOk() ->
                    new SessionResult.Unknown(answered.problem());
            case ConsulReply.Answered<Optional<SessionInfo>> _ ->
                    new SessionResult.Granted(session);
        };
    }

    /// Checks whether a session that Consul reported as missing is really gone. A restarted server
    /// reports sessions as missing until it has replayed its log, and only a consistent read waits
    /// for that.
    private SessionResult confirmLost(Session session, Deadline by) throws InterruptedException {
        return switch (agent.readSession(session.id(), by)) {
            case ConsulReply.NoResponse(String problem, _) -> new SessionResult.Unknown(problem);
            case ConsulReply.Answered<Optional<SessionInfo>> answered when !answered.isOk() ->
                    new SessionResult.Unknown(answered.problem());
            case ConsulReply.Answered<Optional<SessionInfo>> answered ->
                    Optional.empty().equals(answered.value())
                            ? new SessionResult.Lost(KeyValueStore.SESSION_LOST)
                            : new SessionResult.Unknown("Consul has not loaded the session yet");
        };
    }

    private SessionResult checkOwnership(Session session, String key, Deadline by)
            throws InterruptedException {
        return switch (agent.readKey(keys.path(key), ConsistencyMode.CONSISTENT, by)) {
            case ConsulReply.NoResponse(String problem, _) -> new SessionResult.Unknown(problem);
            case ConsulReply.Answered<List<Value>> answered -> {
                List<Entry> entries = keys.entries(answered.status(), answered.value());
                if (entries == null) {
                    yield new SessionResult.Unknown(answered.problem());
                }
                yield entries.stream().anyMatch(e -> session.id().equals(e.session()))
                        ? new SessionResult.Granted(session)
                        : new SessionResult.NotOwner(
                                session, "the key is owned by another session or no longer exists");
            }
        };
    }
}
