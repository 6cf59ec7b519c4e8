package io.tamada.dcs.consul;

import io.tamada.dcs.KeyPaths;
import io.tamada.dcs.KeyValueStore;
import io.tamada.dcs.internal.AccessDenial;
import io.tamada.dcs.internal.ServerVersion;
import io.tamada.ha.dcs.DcsCapabilities;
import io.tamada.ha.dcs.Precondition;
import io.tamada.ha.dcs.Subscription;
import io.tamada.ha.dcs.WakeUps;
import io.tamada.ha.dcs.WriteResult;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.Finding;
import io.tamada.ha.model.Revision;
import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.TimeSource;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.kiwiproject.consul.model.kv.TxResponse;
import org.kiwiproject.consul.model.kv.Value;
import org.kiwiproject.consul.model.session.Session;
import org.kiwiproject.consul.option.ConsistencyMode;

/// Stores one cluster's keys in Consul. Each write is one transaction, including the move of a key
/// to another session.
final class ConsulStore implements KeyValueStore {

    private static final String CLOSED = "the DCS client is closed";
    private static final int ROLLED_BACK = 409;
    private static final Revision GONE = new Revision("gone");

    private static final DcsCapabilities CAPABILITIES =
            new DcsCapabilities(
                    true,
                    DcsCapabilities.Expiry.STORE,
                    ConsulSessions.TTL_MIN,
                    Duration.ofMillis(1),
                    true,
                    false);

    private final ConsulKeys keys;
    private final ConsulAgent agent;
    private final Runnable release;
    private final ConsulSessions sessions;
    private final ConsulWatch watch;
    private final @Nullable ServiceRegistration service;
    private final ServerVersion version = new ServerVersion("Consul", "1.5", 5, this::versions);
    private final AccessDenial denial = new AccessDenial();
    private volatile ConsistencyMode readMode;
    private volatile boolean closed;

    /// @param sessionName the display name of this client's sessions
    /// @param service null for a tool
    /// @param release called by [#close], to close a connection that no other client shares
    ConsulStore(
            KeyPaths paths,
            ConsulSettings settings,
            ConsulAgent agent,
            String sessionName,
            @Nullable ServiceRegistration service,
            TimeSource time,
            Runnable release) {
        this.release = release;
        this.keys = new ConsulKeys(paths);
        this.agent = agent;
        this.sessions = new ConsulSessions(agent, keys, sessionName, settings.checks());
        this.watch = new ConsulWatch(agent, keys, time);
        this.readMode = settings.consistency().mode();
        this.service = service;
    }

    @Override
    public void reload(ConfigDocument section) {
        ConsulSettings changed = ConsulSettings.of(section);
        agent.moveTo(changed.address());
        agent.useToken(changed.token());
        readMode = changed.consistency().mode();
        if (service != null) {
            service.reload(changed.service(), changed.token());
        }
    }

    @Override
    public DcsCapabilities capabilities() {
        return CAPABILITIES;
    }

    @Override
    public Range range(Deadline by) throws InterruptedException {
        if (closed) {
            return new Range.Unknown(CLOSED);
        }
        return switch (recordHealth(agent.readTree(keys.prefix(), readMode, by), by)) {
            case ConsulReply.NoResponse(String problem, _) -> new Range.Unknown(problem);
            case ConsulReply.Answered<List<Value>> answered when answered.status() == 404 ->
                    confirmEmpty(by);
            case ConsulReply.Answered<List<Value>> answered -> {
                List<Entry> entries = keys.entries(answered.status(), answered.value());
                yield entries == null
                        ? new Range.Unknown(answered.problem())
                        : new Range.Seen(entries);
            }
        };
    }

    private List<String> versions(Deadline by) throws InterruptedException {
        return agent.versions(by);
    }

    private <T> ConsulReply<T> recordHealth(ConsulReply<T> read, Deadline by) {
        version.record(read instanceof ConsulReply.Answered, by.source());
        denial.record(
                read instanceof ConsulReply.Answered<T> a && a.status() == 403
                        ? a.problem()
                        : null);
        return read;
    }

    /// Consul omits keys that the token cannot read from a list, so a hidden cluster looks like a
    /// missing one. A request for a single key distinguishes the two.
    private Range confirmEmpty(Deadline by) throws InterruptedException {
        return switch (recordHealth(agent.readKey(keys.prefix(), readMode, by), by)) {
            case ConsulReply.NoResponse(String problem, _) -> new Range.Unknown(problem);
            case ConsulReply.Answered<List<Value>> answered ->
                    answered.status() == 404
                            ? new Range.Seen(List.of())
                            : new Range.Unknown(answered.problem());
        };
    }

    @Override
    public @Nullable List<Entry> watchedEntries(Duration within) {
        return watch.cachedEntries(within);
    }

    @Override
    public WriteResult put(
            String key, String value, Precondition when, @Nullable Session session, Deadline by)
            throws InterruptedException {
        WriteResult result =
                session == null
                        ? putWithoutSession(key, value, when, by)
                        : putWithSession(key, value, when, session.id(), by);
        if (service != null && result instanceof WriteResult.Applied) {
            service.recordWrite(key, value);
        }
        return result;
    }

    private WriteResult putWithoutSession(String key, String value, Precondition when, Deadline by)
            throws InterruptedException {
        String path = keys.path(key);
        return switch (when) {
            case Precondition.Whatever _ -> execute(new Transaction(path).set(value), by);
            case Precondition.Absent _ ->
                    execute(new Transaction(path).compareAndSet(value, 0), by);
            case Precondition.At(Revision revision) -> {
                long index = index(revision);
                yield index == 0
                        ? keyChanged()
                        : execute(new Transaction(path).compareAndSet(value, index), by);
            }
        };
    }

    /// Writes a key that belongs to a session. Consul does not lock a key that another session
    /// holds, so such a key is deleted and recreated in one transaction.
    private WriteResult putWithSession(
            String key, String value, Precondition when, String session, Deadline by)
            throws InterruptedException {
        String path = keys.path(key);
        if (when instanceof Precondition.Absent) {
            return execute(new Transaction(path).createLocked(value, session), by);
        }
        long index = when instanceof Precondition.At(Revision revision) ? index(revision) : -1;
        if (index == 0) {
            return keyChanged();
        }
        WriteResult first = execute(guarded(path, index).lock(value, session), by);
        return first instanceof WriteResult.Refused(String reason)
                        && reason.endsWith("lock is already held")
                ? execute(guarded(path, index).delete().lock(value, session), by)
                : first;
    }

    /// Starts a transaction that requires the key to be at an index.
    ///
    /// @param index -1 for no condition
    private static Transaction guarded(String path, long index) {
        Transaction transaction = new Transaction(path);
        return index < 0 ? transaction : transaction.requireIndex(index);
    }

    @Override
    public WriteResult remove(String key, Precondition when, Deadline by)
            throws InterruptedException {
        if (service != null) {
            service.recordWrite(key, null);
        }
        String path = keys.path(key);
        if (when instanceof Precondition.Whatever) {
            return execute(new Transaction(path).delete(), by);
        }
        if (when instanceof Precondition.At(Revision revision) && index(revision) > 0) {
            WriteResult guarded = execute(guarded(path, index(revision)).delete(), by);
            if (!(guarded instanceof WriteResult.Refused)) {
                return guarded;
            }
        }
        // Deleting a missing key succeeds.
        return switch (agent.readKey(path, ConsistencyMode.CONSISTENT, by)) {
            case ConsulReply.NoResponse(String problem, _) -> new WriteResult.Unknown(problem);
            case ConsulReply.Answered<List<Value>> answered when answered.status() == 404 ->
                    new WriteResult.Applied(GONE);
            case ConsulReply.Answered<List<Value>> answered ->
                    answered.isOk() ? keyChanged() : new WriteResult.Refused(answered.problem());
        };
    }

    @Override
    public WriteResult removeOwned(String key, Session session, Deadline by)
            throws InterruptedException {
        String path = keys.path(key);
        return execute(new Transaction(path).requireSession(session.id()).delete(), by);
    }

    @Override
    public WriteResult removeAll(Deadline by) throws InterruptedException {
        return execute(new Transaction(keys.prefix()).deleteTree(), by);
    }

    private WriteResult execute(Transaction transaction, Deadline by) throws InterruptedException {
        if (closed) {
            return new WriteResult.Unknown(CLOSED);
        }
        return switch (agent.commit(transaction, by)) {
            case ConsulReply.NoResponse(String problem, _) -> new WriteResult.Unknown(problem);
            case ConsulReply.Answered<TxResponse> answered when answered.isOk() ->
                    recordWrite(transaction.writeIndex(answered.value()));
            case ConsulReply.Answered<TxResponse> answered when !answered.isRefusal() ->
                    new WriteResult.Unknown(answered.problem());
            case ConsulReply.Answered<TxResponse> answered when answered.resent() ->
                    readBack(transaction, answered, by);
            case ConsulReply.Answered<TxResponse> answered -> refused(answered);
        };
    }

    private static WriteResult refused(ConsulReply.Answered<TxResponse> answered) {
        return new WriteResult.Refused(
                answered.status() == ROLLED_BACK
                        ? reason(Transaction.rollbackReason(answered))
                        : answered.problem());
    }

    /// Reports a successful write to the watch and returns its result.
    ///
    /// @param index the index of the change; null if unknown
    private WriteResult recordWrite(@Nullable Long index) {
        watch.recordWrite(index);
        return new WriteResult.Applied(index == null ? GONE : Revision.of(index));
    }

    /// Handles the refusal of a resent transaction, whose first copy may have been applied. The key
    /// shows whether it was, unless another client has written it since.
    private WriteResult readBack(
            Transaction transaction, ConsulReply.Answered<TxResponse> refusal, Deadline by)
            throws InterruptedException {
        if (agent.readKey(transaction.path(), ConsistencyMode.CONSISTENT, by)
                instanceof ConsulReply.Answered<List<Value>> answered) {
            if (transaction.isDeletion() && answered.status() == 404) {
                return recordWrite(null);
            }
            for (Value found : Objects.requireNonNullElse(answered.value(), List.<Value>of())) {
                if (transaction.matchesWrite(found)) {
                    return recordWrite(found.getModifyIndex());
                }
                // If the first copy is still in transit, Consul will refuse it for the same reason.
                if (transaction.leftUntouched(found) && refusal.status() == ROLLED_BACK) {
                    return refused(refusal);
                }
            }
        }
        return new WriteResult.Unknown("the response was lost, and the retried write was refused");
    }

    private static String reason(String rollbackError) {
        return rollbackError.contains("invalid session") ? SESSION_LOST : rollbackError;
    }

    private static WriteResult keyChanged() {
        return new WriteResult.Refused("the key was changed");
    }

    /// Returns 0 for a revision that is not a Consul index.
    private static long index(Revision revision) {
        String text = revision.value();
        return text.matches("[1-9][0-9]{0,17}") ? Long.parseLong(text) : 0;
    }

    @Override
    public SessionResult openSession(Duration ttl, Deadline by) throws InterruptedException {
        if (service != null) {
            service.checkNow();
        }
        return closed ? new SessionResult.Unknown(CLOSED) : sessions.open(ttl, by);
    }

    @Override
    public SessionResult renewSession(Session session, @Nullable String ownedKey, Deadline by)
            throws InterruptedException {
        return closed ? new SessionResult.Unknown(CLOSED) : sessions.renew(session, ownedKey, by);
    }

    @Override
    public SessionResult keepSession(Session session, Deadline by) throws InterruptedException {
        return closed ? new SessionResult.Unknown(CLOSED) : sessions.keep(session, by);
    }

    @Override
    public List<Finding> problems() {
        List<Finding> all = new ArrayList<>(denial.problems());
        all.addAll(version.problems());
        if (service != null) {
            all.addAll(service.problems());
        }
        return all;
    }

    @Override
    public boolean isOutdated(Session session) {
        return sessions.isOutdated(session);
    }

    @Override
    public boolean checksOwnerSeparately() {
        return true;
    }

    @Override
    public Subscription watch(WakeUps wakeUps) {
        return watch.add(wakeUps);
    }

    @Override
    public void close() {
        if (!closed) {
            closed = true;
            if (service != null) {
                service.close();
            }
            watch.close();
            release.run();
        }
    }
}
