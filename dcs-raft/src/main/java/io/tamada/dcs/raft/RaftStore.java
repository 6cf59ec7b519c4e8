package io.tamada.dcs.raft;

import io.tamada.dcs.KeyPaths;
import io.tamada.dcs.KeyValueStore;
import io.tamada.dcs.internal.AccessDenial;
import io.tamada.dcs.raft.machine.Command;
import io.tamada.dcs.raft.machine.Command.Condition;
import io.tamada.dcs.raft.machine.CommandCodec;
import io.tamada.dcs.raft.machine.CommandOutcome;
import io.tamada.dcs.raft.machine.KvEntry;
import io.tamada.dcs.raft.wire.Address;
import io.tamada.ha.dcs.DcsCapabilities;
import io.tamada.ha.dcs.Precondition;
import io.tamada.ha.dcs.StoreServers;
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
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Stores one cluster's keys in the Raft group.
///
/// The leader serves a read after a majority has confirmed its leadership, so the read includes
/// every earlier write. A call that times out has an *unknown* outcome.
final class RaftStore implements KeyValueStore {

    /// A session must outlast a Raft leader election.
    private static final Duration TTL_MIN = Duration.ofSeconds(1);

    private static final Duration TTL_MAX = Duration.ofDays(1);

    private static final DcsCapabilities CAPABILITIES =
            new DcsCapabilities(
                    true, DcsCapabilities.Expiry.STORE, TTL_MIN, Duration.ofMillis(1), true, false);

    private final RaftRequestSender client;
    private final KeyPaths paths;
    private final ChangeWatch watch;
    private final AccessDenial denial = new AccessDenial();
    private final AutoCloseable group;
    private final UUID identity = UUID.randomUUID();
    private volatile @Nullable Finding outage;
    private volatile boolean closed;

    /// The address of this process's voter until the DCS has recorded which member runs it; null
    /// afterwards, and for a client.
    private volatile @Nullable Address unrecordedVoter;

    /// @param group closed together with this object
    /// @param voter the address of the voter that runs in this process; null for none
    RaftStore(
            RaftRequestSender client,
            KeyPaths paths,
            TimeSource time,
            AutoCloseable group,
            @Nullable Address voter) {
        this.unrecordedVoter = voter;
        this.client = client;
        this.paths = paths;
        this.watch = new ChangeWatch(client, paths, time);
        this.group = group;
    }

    @Override
    public DcsCapabilities capabilities() {
        return CAPABILITIES;
    }

    @Override
    public void reload(ConfigDocument section) {
        client.reload(RaftSettings.of(section));
    }

    @Override
    public List<Finding> problems() {
        return Stream.of(
                        denial.problems().stream(),
                        Stream.ofNullable(outage),
                        client.problems().stream())
                .flatMap(problems -> problems)
                .toList();
    }

    @Override
    public Range range(Deadline by) throws InterruptedException {
        RaftReply reply = send(new RaftRequest.Range(paths.prefix()), by);
        String denied = reply instanceof RaftReply.Failed ? client.denial() : null;
        denial.record(denied);
        outage = reply instanceof RaftReply.Failed && denied == null ? client.outage() : null;

        return switch (reply) {
            case RaftReply.Entries(List<KvEntry> entries) -> new Range.Seen(relative(entries));
            case RaftReply.Failed(String problem) -> new Range.Unknown(problem);
            case RaftReply.Decided _,
                    RaftReply.Changes _,
                    RaftReply.Joined _,
                    RaftReply.Members _,
                    RaftReply.Census _,
                    RaftReply.Host _,
                    RaftReply.NotLeader _ ->
                    new Range.Unknown("unexpected response type");
        };
    }

    private List<Entry> relative(List<KvEntry> entries) {
        List<Entry> found = new ArrayList<>();
        for (KvEntry entry : entries) {
            String key = paths.relative(entry.key());
            if (key != null) {
                found.add(
                        new Entry(
                                key,
                                entry.value(),
                                Revision.of(entry.revision()),
                                entry.session() == 0 ? null : Long.toString(entry.session())));
            }
        }
        return found;
    }

    @Override
    public WriteResult put(
            String key, String value, Precondition when, @Nullable Session session, Deadline by)
            throws InterruptedException {
        Condition condition = condition(when);
        long owner = session == null ? 0 : number(session.id());
        if (owner < 0) {
            return new WriteResult.Refused(SESSION_LOST);
        }
        if (condition == null) {
            return new WriteResult.Refused("invalid key revision");
        }
        WriteResult result =
                write(new Command.Put(paths.absolute(key), value, condition, owner), by);
        if (result.isApplied() && session != null && key.startsWith(KeyPaths.MEMBERS)) {
            recordVoterOwner(paths.absolute(key), by);
        }
        return result;
    }

    /// Records in the DCS that this member runs the local voter. After a failure, the next write of
    /// the member key tries again.
    private void recordVoterOwner(String memberKey, Deadline by) throws InterruptedException {
        Address voter = unrecordedVoter;
        if (voter != null) {
            Command claim =
                    new Command.Put(
                            RaftServers.OWNER_KEY_PREFIX + voter,
                            memberKey,
                            new Condition.Whatever(),
                            0);
            if (write(claim, by).isApplied()) {
                unrecordedVoter = null;
            }
        }
    }

    @Override
    public WriteResult remove(String key, Precondition when, Deadline by)
            throws InterruptedException {
        Condition condition = condition(when);
        // If this DCS cannot have issued the revision, the deletion succeeds only if the key is
        // already missing.
        return write(
                new Command.Remove(
                        paths.absolute(key), condition == null ? new Condition.At(-1) : condition),
                by);
    }

    @Override
    public WriteResult removeOwned(String key, Session session, Deadline by)
            throws InterruptedException {
        return switch (verifySessionOwner(new SessionResult.Granted(session), session, by)) {
            case SessionResult.Unknown(String problem) -> new WriteResult.Unknown(problem);
            case SessionResult.Lost(String reason) -> new WriteResult.Refused(reason);
            case SessionResult.Granted _, SessionResult.NotOwner _ ->
                    write(new Command.RemoveOwned(paths.absolute(key), number(session.id())), by);
        };
    }

    @Override
    public WriteResult removeAll(Deadline by) throws InterruptedException {
        return write(new Command.RemoveAll(paths.prefix()), by);
    }

    private WriteResult write(Command command, Deadline by) throws InterruptedException {
        RaftReply reply = propose(command, false, by);
        return switch (reply) {
            case RaftReply.Decided(CommandOutcome.Applied(long revision)) ->
                    new WriteResult.Applied(Revision.of(revision));
            case RaftReply.Decided(CommandOutcome.Refused(String reason)) ->
                    new WriteResult.Refused(reason);
            case RaftReply.Decided(CommandOutcome.SessionLost _) ->
                    new WriteResult.Refused(SESSION_LOST);
            default -> new WriteResult.Unknown(problem(reply));
        };
    }

    @Override
    public SessionResult openSession(Duration ttl, Deadline by) throws InterruptedException {
        // If the request is sent twice, one of the two sessions stays unused and expires.
        SessionResult opened = session(new Command.OpenSession(bounded(ttl)), by);
        if (!(opened instanceof SessionResult.Granted(Session session))) {
            return opened;
        }
        Command put =
                new Command.Put(
                        sessionKey(session), "", new Condition.Whatever(), number(session.id()));
        return switch (propose(put, true, by)) {
            case RaftReply.Decided(CommandOutcome.Applied _) -> opened;
            case RaftReply.Failed(String problem) -> new SessionResult.Unknown(problem);
            default -> new SessionResult.Unknown("the new DCS session has expired already");
        };
    }

    @Override
    public SessionResult renewSession(Session session, @Nullable String ownedKey, Deadline by)
            throws InterruptedException {
        String owned = ownedKey == null ? sessionKey(session) : paths.absolute(ownedKey);
        Command renew =
                new Command.RenewSession(number(session.id()), bounded(session.ttl()), owned);
        SessionResult renewed = session(renew, by);
        return switch (renewed) {
            case SessionResult.Lost _, SessionResult.Unknown _ -> renewed;
            case SessionResult.Granted _ when ownedKey == null -> renewed;
            case SessionResult.NotOwner _ when ownedKey == null ->
                    new SessionResult.Lost(SESSION_LOST);
            case SessionResult.Granted _, SessionResult.NotOwner _ ->
                    verifySessionOwner(renewed, session, by);
        };
    }

    /// Returns the key that proves that a session belongs to this client. The key is deleted when
    /// the session ends. A new Raft group numbers its sessions from one again, so a client that has
    /// kept running may hold an ID that now belongs to another member. The key is outside every
    /// cluster's prefix, because those start with a slash.
    private String sessionKey(Session session) {
        return "raft-session/" + session.id() + "/" + identity;
    }

    /// Returns the given result if the session belongs to this client. Otherwise reports the
    /// session as lost, or as unknown if the check fails.
    private SessionResult verifySessionOwner(SessionResult result, Session session, Deadline by)
            throws InterruptedException {
        RaftReply reply = send(new RaftRequest.Range(sessionKey(session)), by);
        if (reply instanceof RaftReply.Entries(List<KvEntry> marks)) {
            return marks.isEmpty() ? new SessionResult.Lost(SESSION_LOST) : result;
        }
        return new SessionResult.Unknown(problem(reply));
    }

    private SessionResult session(Command command, Deadline by) throws InterruptedException {
        RaftReply reply = propose(command, true, by);
        return switch (reply) {
            case RaftReply.Decided(CommandOutcome.SessionGranted(long id, long ttl)) ->
                    new SessionResult.Granted(session(id, ttl));
            case RaftReply.Decided(CommandOutcome.SessionLost _) ->
                    new SessionResult.Lost(SESSION_LOST);
            case RaftReply.Decided(CommandOutcome.NotOwner(long id, long ttl)) ->
                    new SessionResult.NotOwner(
                            session(id, ttl),
                            "the key is owned by another session or no longer exists");
            default -> new SessionResult.Unknown(problem(reply));
        };
    }

    private RaftReply propose(Command command, boolean repeatable, Deadline by)
            throws InterruptedException {
        byte[] bytes = CommandCodec.bytes(command);
        if (bytes.length > RaftRequestHandler.COMMAND_MAX) {
            return new RaftReply.Decided(
                    new CommandOutcome.Refused(
                            "the value has "
                                    + bytes.length
                                    + " bytes, which exceeds the limit of "
                                    + RaftRequestHandler.COMMAND_MAX
                                    + " bytes"));
        }
        return send(new RaftRequest.Propose(bytes, repeatable), by);
    }

    private RaftReply send(RaftRequest request, Deadline by) throws InterruptedException {
        return closed ? new RaftReply.Failed("the DCS client is closed") : client.send(request, by);
    }

    static String problem(RaftReply reply) {
        return reply instanceof RaftReply.Failed(String problem)
                ? problem
                : "unexpected response type";
    }

    private static Session session(long id, long ttlNanos) {
        return new Session(Long.toString(id), Duration.ofNanos(ttlNanos));
    }

    private static long bounded(Duration ttl) {
        Duration least = ttl.compareTo(TTL_MIN) < 0 ? TTL_MIN : ttl;
        return (least.compareTo(TTL_MAX) > 0 ? TTL_MAX : least).toNanos();
    }

    /// Parses a session ID or revision. Returns a negative number for any other text.
    private static long number(String token) {
        return token.matches("[0-9]{1,18}") ? Long.parseLong(token) : -1;
    }

    private static @Nullable Condition condition(Precondition when) {
        return switch (when) {
            case Precondition.Absent _ -> new Condition.Absent();
            case Precondition.At(Revision revision) ->
                    number(revision.value()) < 0
                            ? null
                            : new Condition.At(number(revision.value()));
            case Precondition.Whatever _ -> new Condition.Whatever();
        };
    }

    @Override
    public Optional<StoreServers> servers() {
        return Optional.of(new RaftServers(client, paths));
    }

    @Override
    public Subscription watch(WakeUps wakeUps) {
        return watch.add(wakeUps);
    }

    @Override
    public void close() {
        if (closed) {
            return;
        }
        closed = true;
        watch.close();
        try {
            group.close();
        } catch (Exception e) {
            System.getLogger(RaftStore.class.getName())
                    .log(System.Logger.Level.WARNING, "raft: the node did not stop cleanly", e);
        }
    }
}
