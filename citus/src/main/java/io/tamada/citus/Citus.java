package io.tamada.citus;

import io.tamada.ha.HaNode;
import io.tamada.ha.HaStatus;
import io.tamada.ha.dcs.DistributedConfigStore;
import io.tamada.ha.dcs.ReadResult;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.Finding;
import io.tamada.ha.model.Peer;
import io.tamada.ha.port.TaskResult;
import io.tamada.ha.port.internal.ServerListener;
import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.TimeSource;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/// Integrates a member into a Citus cluster.
///
/// Each Citus group is a separate HA cluster with its own leader. This class sets up Citus in the
/// databases of each group and notifies the coordinator when the group's primary changes. On the
/// coordinator's primary it maintains `pg_dist_node`. The HA engine is unaware of Citus: the
/// [#listener] is notified of its probes and tasks.
public final class Citus implements AutoCloseable {

    /// Opens superuser connections to the member's own server.
    public interface Databases {
        /// Opens a connection. It must allow statements that take minutes, because Citus copies
        /// tables to new nodes.
        Connection open(String database) throws SQLException;
    }

    /// Sends events to other members with `POST /citus`.
    public interface EventSender {
        /// Sends one event.
        ///
        /// @return null if it was delivered, otherwise the problem
        @Nullable String send(Peer to, Map<String, @Nullable Object> document, Deadline by)
                throws InterruptedException;
    }

    private static final Duration RETRY_DELAY = Duration.ofSeconds(5);
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(5);

    private final CitusSettings settings;
    private final IntFunction<DistributedConfigStore> stores;
    private final Databases databases;
    private final DatabaseSetUp setUp;
    private final CoordinatorNotifier notifier;
    private final TimeSource time;
    private volatile @Nullable HaNode node;
    private volatile @Nullable Coordinator coordinator;

    /// Creates the Citus integration of a member.
    ///
    /// @param stores opens the DCS of a group by its number, without joining the group; throws
    ///   [IllegalArgumentException] if that is not possible
    /// @param login the credentials for connections between servers in libpq format, such as
    ///   `password=…`; null if none are needed
    public Citus(
            CitusSettings settings,
            IntFunction<DistributedConfigStore> stores,
            Databases databases,
            @Nullable String login,
            EventSender relay,
            TimeSource time) {
        this.settings = settings;
        this.stores = stores;
        this.databases = databases;
        this.time = time;
        setUp =
                new DatabaseSetUp(
                        settings.databases().stream()
                                .map(name -> new CitusDatabase(databases, name, login))
                                .toList());
        notifier = new CoordinatorNotifier(stores, relay, time, RETRY_DELAY);
    }

    /// Returns the listener to register for this member's server.
    public ServerListener listener() {
        return new CitusListener(new MemberHooks());
    }

    /// Attaches this object to a member. Call this before the member starts.
    public void join(HaNode member) {
        node = member;
        if (settings.isCoordinator()) {
            coordinator =
                    new Coordinator(member, databases, settings.databases(), setUp::isDone, stores);
        }
    }

    /// Handles an event that another group sent with `POST /citus`, and returns when it has been
    /// processed. Ignores events that are invalid or not meant for this member.
    public void handleEvent(Map<String, @Nullable Object> document) throws InterruptedException {
        GroupEvent event = GroupEvent.of(document);
        Coordinator here = coordinator;
        if (event != null && here != null) {
            here.handleEvent(event);
        }
    }

    /// Reads a group from the DCS. Empty if that fails.
    public Optional<ClusterView> group(int number) throws InterruptedException {
        try (DistributedConfigStore store = stores.apply(number)) {
            return store.read(Deadline.after(time, READ_TIMEOUT))
                            instanceof ReadResult.Seen(ClusterView view)
                    ? Optional.of(view)
                    : Optional.empty();
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }

    /// Describes each group whose rows in `pg_dist_node` could not be corrected for 30 s, with the
    /// last error. Empty except on the coordinator's primary. The [#listener] reports them as
    /// alarms.
    public List<String> problems() {
        return currentProblems().stream().map(Finding::message).toList();
    }

    private List<Finding> currentProblems() {
        Coordinator here = coordinator;
        return here == null ? List.of() : here.problems();
    }

    /// Stops the background work. Leaves `pg_dist_node` unchanged.
    @Override
    public void close() {
        notifier.close();
        setUp.close();
        Coordinator here = coordinator;
        if (here != null) {
            here.close();
        }
    }

    /// The Citus actions that accompany the engine's tasks.
    private final class MemberHooks implements CitusListener.Hooks {

        @Override
        public List<Finding> problems() {
            return currentProblems();
        }

        @Override
        public void beforeStop() throws InterruptedException {
            GroupEvent event = event(GroupEvent.Kind.BEFORE_DEMOTE);
            if (event != null) {
                notifier.sendAndWait(event);
            }
        }

        @Override
        public void beforePromotion() {
            enqueue(GroupEvent.Kind.BEFORE_PROMOTE);
        }

        @Override
        public void afterPromotion() {
            enqueue(GroupEvent.Kind.AFTER_PROMOTE);
        }

        private void enqueue(GroupEvent.Kind kind) {
            GroupEvent event = event(kind);
            if (event != null) {
                notifier.enqueue(event);
            }
        }

        /// Returns null on the coordinator, which updates its own entry.
        private @Nullable GroupEvent event(GroupEvent.Kind kind) {
            HaNode member = node;
            if (member == null || settings.isCoordinator()) {
                return null;
            }
            HaStatus status = member.status();
            return GroupEvent.of(
                    kind, settings.group(), status.member().name(), status.settings().timings());
        }

        @Override
        public TaskResult afterBootstrap() {
            return setUp.initialize(coordinatorAddress());
        }

        @Override
        public void primarySeen() {
            HaNode member = node;
            if (member != null && Coordinator.viewOfPrimary(member.status(), time) != null) {
                setUp.completeSoon(coordinatorAddress());
            }
        }

        /// Returns this server's address if it is the coordinator; otherwise null.
        private @Nullable NodeAddress coordinatorAddress() {
            HaNode member = node;
            return member == null || !settings.isCoordinator()
                    ? null
                    : NodeAddress.of(member.status().member().connUrl());
        }
    }
}
