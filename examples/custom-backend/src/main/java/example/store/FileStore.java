package example.store;

import example.store.Content.Key;
import example.store.SharedFile.Unavailable;
import io.tamada.dcs.KeyPaths;
import io.tamada.dcs.KeyValueStore;
import io.tamada.dcs.Subscribers;
import io.tamada.ha.dcs.DcsCapabilities;
import io.tamada.ha.dcs.Precondition;
import io.tamada.ha.dcs.Subscription;
import io.tamada.ha.dcs.WakeUps;
import io.tamada.ha.dcs.WriteResult;
import io.tamada.ha.model.Revision;
import io.tamada.ha.port.PlatformThreads;
import io.tamada.ha.time.Deadline;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/// A DCS for members on one host, stored in a shared file. Each call runs atomically under a file
/// lock, which provides the ordering that the contract requires.
final class FileStore implements KeyValueStore {

    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);
    private static final WriteResult CHANGED = new WriteResult.Refused("the precondition does not hold");

    private final SharedFile file;
    private final KeyPaths paths;
    private final Subscribers subscribers = new Subscribers();
    private Thread watching;
    private volatile boolean closed;

    FileStore(SharedFile file, KeyPaths paths) {
        this.file = file;
        this.paths = paths;
    }

    @Override
    public DcsCapabilities capabilities() {
        Duration least = Duration.ofMillis(1);
        return new DcsCapabilities(true, DcsCapabilities.Expiry.STORE, least, least, false, false);
    }

    /// Runs one atomic operation. A failure is reported as unknown, although here it is never
    /// applied.
    private <R> R step(Function<Content, R> change, Function<String, R> unknown, Deadline by)
            throws InterruptedException {
        try {
            return closed ? unknown.apply("this store is closed") : file.step(change, by);
        } catch (Unavailable e) {
            return unknown.apply(e.getMessage());
        }
    }

    @Override
    public Range range(Deadline by) throws InterruptedException {
        return step(this::entries, Range.Unknown::new, by);
    }

    private Range entries(Content content) {
        List<Entry> entries = new ArrayList<>();
        content.keys().forEach((path, key) -> {
            String relative = paths.relative(path);
            if (relative != null) {
                entries.add(new Entry(
                        relative,
                        key.value(),
                        Revision.of(key.revision()),
                        key.session().isEmpty() ? null : key.session()));
            }
        });
        return new Range.Seen(entries);
    }

    @Override
    public WriteResult put(String key, String value, Precondition when, Session session, Deadline by)
            throws InterruptedException {
        String path = paths.absolute(key);
        String owner = session == null ? "" : session.id();
        return step(
                content -> {
                    if (session != null && !content.sessions().containsKey(owner)) {
                        return new WriteResult.Refused(SESSION_LOST);
                    }
                    if (!holds(when, content.keys().get(path))) {
                        return CHANGED;
                    }
                    long revision = content.next();
                    content.keys().put(path, new Key(value, revision, owner));
                    return new WriteResult.Applied(Revision.of(revision));
                },
                WriteResult.Unknown::new,
                by);
    }

    private static boolean holds(Precondition when, Key key) {
        return switch (when) {
            case Precondition.Absent() -> key == null;
            case Precondition.At(Revision revision) ->
                    key != null && Revision.of(key.revision()).equals(revision);
            case Precondition.Whatever() -> true;
        };
    }

    @Override
    public WriteResult remove(String key, Precondition when, Deadline by) throws InterruptedException {
        String path = paths.absolute(key);
        return step(
                content -> {
                    Key present = content.keys().get(path);
                    return present == null || holds(when, present) ? removed(content, path) : CHANGED;
                },
                WriteResult.Unknown::new,
                by);
    }

    @Override
    public WriteResult removeOwned(String key, Session session, Deadline by) throws InterruptedException {
        String path = paths.absolute(key);
        return step(
                content -> isOwned(content, path, session) ? removed(content, path) : CHANGED,
                WriteResult.Unknown::new,
                by);
    }

    private static boolean isOwned(Content content, String path, Session session) {
        Key key = content.keys().get(path);
        return key != null && key.session().equals(session.id());
    }

    private static WriteResult removed(Content content, String path) {
        content.keys().remove(path);
        return new WriteResult.Applied(Revision.of(content.next()));
    }

    @Override
    public WriteResult removeAll(Deadline by) throws InterruptedException {
        return step(
                content -> {
                    content.keys().keySet().removeIf(path -> path.startsWith(paths.prefix()));
                    return new WriteResult.Applied(Revision.of(content.next()));
                },
                WriteResult.Unknown::new,
                by);
    }

    @Override
    public SessionResult openSession(Duration ttl, Deadline by) throws InterruptedException {
        return step(
                content -> prolonged(content, new Session(UUID.randomUUID().toString(), ttl)),
                SessionResult.Unknown::new,
                by);
    }

    @Override
    public SessionResult renewSession(Session session, String ownedKey, Deadline by) throws InterruptedException {
        return step(
                content -> {
                    if (!content.sessions().containsKey(session.id())) {
                        return new SessionResult.Lost(SESSION_LOST);
                    }
                    SessionResult granted = prolonged(content, session);
                    return ownedKey == null || isOwned(content, paths.absolute(ownedKey), session)
                            ? granted
                            : new SessionResult.NotOwner(session, "the key is missing or owned by another session");
                },
                SessionResult.Unknown::new,
                by);
    }

    private SessionResult prolonged(Content content, Session session) {
        long until = file.time().nanos() + session.ttl().toNanos();
        content.sessions().put(session.id(), new Content.Session(session.ttl(), until));
        return new SessionResult.Granted(session);
    }

    // ---- change notifications

    @Override
    public synchronized Subscription watch(WakeUps wakeUps) {
        if (watching == null && !closed) {
            watching = PlatformThreads.start("file-watch", this::poll);
        }
        return subscribers.add(wakeUps);
    }

    private void poll() {
        try {
            Map<String, Revision> before = Map.of();
            while (!closed) {
                if (range(Deadline.after(file.time(), Duration.ofSeconds(1))) instanceof Range.Seen(var entries)) {
                    Map<String, Revision> now = new HashMap<>();
                    entries.forEach(entry -> now.put(entry.key(), entry.revision()));
                    Map<String, Revision> changed = new HashMap<>(now);
                    before.forEach((key, revision) -> changed.merge(key, revision, (a, b) -> a.equals(b) ? null : a));
                    changed.keySet().forEach(key -> subscribers.tell(KeyPaths.hint(key)));
                    before = now;
                }
                TimeUnit.NANOSECONDS.sleep(POLL_INTERVAL.toNanos());
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public synchronized void close() {
        closed = true;
        if (watching != null) {
            watching.interrupt();
        }
    }
}
