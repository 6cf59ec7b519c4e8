package io.tamada.testkit;

import io.tamada.dcs.KeyValueDcs;
import io.tamada.dcs.KeyValueStore;
import io.tamada.ha.dcs.DcsCapabilities;
import io.tamada.ha.dcs.DistributedConfigStore;
import io.tamada.ha.dcs.Precondition;
import io.tamada.ha.dcs.Subscription;
import io.tamada.ha.dcs.WakeUps;
import io.tamada.ha.dcs.WriteResult;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.Revision;
import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.TimeSource;
import io.tamada.testkit.internal.InMemoryStore;
import io.tamada.testkit.internal.ManualTime;
import io.tamada.testkit.internal.StoreFaults;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// A DCS with one flaw.
final class BrokenStores implements DcsHarness {

    /// Each breaks one sentence of [KeyValueStore].
    enum Flaw {
        NONE,

        READS_ARE_STALE,
        PUT_IGNORES_THE_REVISION,
        PUT_IGNORES_ABSENCE,
        A_REFUSED_PUT_TAKES_EFFECT,
        REVISIONS_ARE_REUSED,
        REMOVE_IGNORES_THE_REVISION,
        A_MISSING_KEY_CANNOT_BE_REMOVED,
        REMOVE_ALL_LEAVES_KEYS,
        REMOVE_ALL_IGNORES_THE_SCOPE,
        PUT_IGNORES_A_LOST_SESSION,
        ANY_SESSION_REMOVES_A_KEY,
        A_NEW_SESSION_IS_SHORT,
        A_RENEWAL_IS_SHORT,
        SESSIONS_DO_NOT_EXPIRE,
        A_LOST_SESSION_IS_RENEWED,
        A_RENEWAL_IGNORES_THE_OWNER,
        A_WATCH_CANNOT_BE_CLOSED,
        CLOSE_ENDS_THE_SESSION,
        A_CLOSED_CLIENT_WORKS,
        UNKNOWN_IS_CALLED_REFUSED,
        DEADLINES_ARE_IGNORED,
        INTERRUPTS_ARE_IGNORED
    }

    private final Flaw flaw;
    private final ManualTime time = new ManualTime();
    private final StoreFaults faults = new StoreFaults();
    private final InMemoryStore server = new InMemoryStore(time);
    private final InMemoryStore neighbor = new InMemoryStore(time);

    /// When the sessions that are too short end.
    private final Map<String, Deadline> cutShort = new HashMap<>();

    /// The revisions of each key since it was created; a reused revision is the position in this
    /// list.
    private final Map<String, List<Revision>> versions = new HashMap<>();

    BrokenStores(Flaw flaw) {
        this.flaw = flaw;
    }

    @Override
    public DcsCapabilities capabilities() {
        return InMemoryStore.CAPABILITIES;
    }

    @Override
    public DistributedConfigStore open(@Nullable MemberName member, Duration ttl) {
        return new KeyValueDcs(new Client(), member, ttl);
    }

    @Override
    public Optional<DistributedConfigStore> openNeighbor() {
        return Optional.of(new KeyValueDcs(neighbor.connect(time.jumping(), faults), null, ttl()));
    }

    @Override
    public TimeSource time() {
        return time;
    }

    @Override
    public void pass(Duration duration) {
        time.advance(duration);
        server.tick();
        cutShort.forEach((session, end) -> {
            if (end.hasPassed()) {
                server.expire(session);
            }
        });
    }

    @Override
    public void silence(boolean silent) {
        faults.unreachable(silent);
        server.disconnect();
    }

    @Override
    public void close() {}

    private final class Client implements KeyValueStore {

        private final KeyValueStore sound = server.connect(time.jumping(), faults);
        private final List<Session> sessions = new ArrayList<>();
        private @Nullable Range previous;

        @Override
        public DcsCapabilities capabilities() {
            return sound.capabilities();
        }

        @Override
        public Range range(Deadline by) throws InterruptedException {
            Range now = sound.range(by);
            Range before = previous;
            previous = now;
            if (flaw == Flaw.REVISIONS_ARE_REUSED && now instanceof Range.Seen(var entries)) {
                return new Range.Seen(
                        entries.stream()
                                .map(e ->
                                        new Entry(
                                                e.key(),
                                                e.value(),
                                                Revision.of(versionsOf(e.key()).size()),
                                                e.session()))
                                .toList());
            }
            return flaw == Flaw.READS_ARE_STALE && before != null ? before : now;
        }

        private List<Revision> versionsOf(String key) {
            return versions.computeIfAbsent(key, _ -> new ArrayList<>());
        }

        private Precondition checked(String key, Precondition when) {
            List<Revision> known = versionsOf(key);
            return flaw == Flaw.REVISIONS_ARE_REUSED
                            && !known.isEmpty()
                            && when.equals(Precondition.at(Revision.of(known.size())))
                    ? Precondition.at(known.getLast())
                    : when;
        }

        @Override
        public WriteResult put(
                String key, String value, Precondition when, @Nullable Session session, Deadline by)
                throws InterruptedException {
            if (flaw == Flaw.INTERRUPTS_ARE_IGNORED) {
                boolean _ = Thread.interrupted();
            }
            boolean unguarded =
                    (flaw == Flaw.PUT_IGNORES_THE_REVISION && when instanceof Precondition.At)
                            || (flaw == Flaw.PUT_IGNORES_ABSENCE
                                    && when instanceof Precondition.Absent);
            WriteResult result =
                    sound.put(
                            key,
                            value,
                            unguarded ? Precondition.whatever() : checked(key, when),
                            session,
                            flaw == Flaw.DEADLINES_ARE_IGNORED
                                    ? Deadline.after(time, Duration.ofHours(1))
                                    : by);
            return switch (result) {
                case WriteResult.Refused _ when flaw == Flaw.A_REFUSED_PUT_TAKES_EFFECT -> {
                    var _ = sound.put(key, value, Precondition.whatever(), session, by);
                    yield result;
                }
                case WriteResult.Refused(String reason)
                        when flaw == Flaw.PUT_IGNORES_A_LOST_SESSION
                                && reason.equals(SESSION_LOST) ->
                        sound.put(key, value, when, null, by);
                case WriteResult.Unknown(String problem)
                        when flaw == Flaw.UNKNOWN_IS_CALLED_REFUSED ->
                        new WriteResult.Refused(problem);
                case WriteResult.Applied(Revision revision)
                        when flaw == Flaw.REVISIONS_ARE_REUSED -> {
                    versionsOf(key).add(revision);
                    yield new WriteResult.Applied(Revision.of(versionsOf(key).size()));
                }
                default -> result;
            };
        }

        @Override
        public WriteResult remove(String key, Precondition when, Deadline by)
                throws InterruptedException {
            if (flaw == Flaw.A_MISSING_KEY_CANNOT_BE_REMOVED
                    && server.entries().stream().noneMatch(entry -> entry.key().equals(key))) {
                return new WriteResult.Refused("no such key");
            }
            WriteResult result =
                    sound.remove(
                            key,
                            flaw == Flaw.REMOVE_IGNORES_THE_REVISION
                                    ? Precondition.whatever()
                                    : checked(key, when),
                            by);
            if (result.isApplied()) {
                versions.remove(key);
            }
            return result;
        }

        @Override
        public WriteResult removeOwned(String key, Session session, Deadline by)
                throws InterruptedException {
            return flaw == Flaw.ANY_SESSION_REMOVES_A_KEY
                    ? sound.remove(key, Precondition.whatever(), by)
                    : sound.removeOwned(key, session, by);
        }

        @Override
        public WriteResult removeAll(Deadline by) throws InterruptedException {
            if (flaw == Flaw.REMOVE_ALL_IGNORES_THE_SCOPE) {
                var _ = neighbor.connect(time.jumping(), faults).removeAll(by);
            }
            return flaw == Flaw.REMOVE_ALL_LEAVES_KEYS
                    ? sound.remove("config", Precondition.whatever(), by)
                    : sound.removeAll(by);
        }

        @Override
        public SessionResult openSession(Duration ttl, Deadline by) throws InterruptedException {
            SessionResult result =
                    sound.openSession(
                            flaw == Flaw.SESSIONS_DO_NOT_EXPIRE ? Duration.ofDays(1) : ttl, by);
            if (!(result instanceof SessionResult.Granted(Session opened))) {
                return result;
            }
            Session session = new Session(opened.id(), ttl);
            sessions.add(session);
            begin(session, flaw == Flaw.A_NEW_SESSION_IS_SHORT);
            return new SessionResult.Granted(session);
        }

        private void begin(Session session, boolean tooShort) {
            cutShort.remove(session.id());
            if (tooShort) {
                cutShort.put(
                        session.id(),
                        Deadline.after(time, session.ttl().multipliedBy(9).dividedBy(10)));
            }
        }

        @Override
        public SessionResult renewSession(Session session, @Nullable String ownedKey, Deadline by)
                throws InterruptedException {
            begin(session, flaw == Flaw.A_RENEWAL_IS_SHORT);
            SessionResult result =
                    sound.renewSession(
                            session,
                            flaw == Flaw.A_RENEWAL_IGNORES_THE_OWNER ? null : ownedKey,
                            by);
            return flaw == Flaw.A_LOST_SESSION_IS_RENEWED && result instanceof SessionResult.Lost
                    ? new SessionResult.Granted(session)
                    : result;
        }

        @Override
        public Subscription watch(WakeUps wakeUps) {
            Subscription watch = sound.watch(wakeUps);
            return flaw == Flaw.A_WATCH_CANNOT_BE_CLOSED ? () -> {} : watch;
        }

        @Override
        public void close() {
            if (flaw == Flaw.CLOSE_ENDS_THE_SESSION) {
                sessions.forEach(session -> server.expire(session.id()));
            }
            if (flaw != Flaw.A_CLOSED_CLIENT_WORKS) {
                sound.close();
            }
        }
    }
}
