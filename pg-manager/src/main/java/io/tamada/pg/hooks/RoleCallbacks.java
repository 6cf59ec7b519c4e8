package io.tamada.pg.hooks;

import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.MemberRole;
import io.tamada.pg.hooks.Callbacks.Event;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Decides which callback to run. It is notified of what the agent does to the server. It also
/// compares the role that was last passed to a callback with the server's actual role, because not
/// every change is made by the agent.
///
/// It does no I/O of its own, so the simulator runs it too. This class is thread-safe.
public final class RoleCallbacks {

    /// The state of the server process.
    public enum Server {
        UP,
        /// The server was asked to stop, and may have exited.
        LEAVING,
        DOWN
    }

    private final BiConsumer<Event, MemberRole> scripts;

    /// The role that was last passed to a callback; null before the first callback.
    private @Nullable MemberRole announcedRole;

    /// Whether `on_stop` has run since a role was last announced.
    private boolean stopAnnounced;

    /// The event of a start that has outlasted its task.
    private @Nullable Event deferred;

    /// Counts tasks and callbacks. A probe that overlaps one may have seen an earlier state.
    private long changes;

    private boolean taskRuns;
    private @Nullable LocalPostgres probed;

    /// @param scripts starts a callback without waiting for it
    public RoleCallbacks(BiConsumer<Event, MemberRole> scripts) {
        this.scripts = scripts;
    }

    // Notifications of what the agent does.

    public synchronized void taskBegins() {
        taskRuns = true;
        deferred = null;
        changed();
    }

    public synchronized void taskEnds() {
        taskRuns = false;
        changed();
    }

    /// Whether a role has been announced to the callbacks yet.
    public synchronized boolean hasAnnouncedRole() {
        return announcedRole != null;
    }

    /// A server that starts in another role gets `on_role_change` instead of `on_start`.
    public synchronized void started(MemberRole role) {
        runCallback(
                announcedRole == null
                                || announcedRole == MemberRole.UNINITIALIZED
                                || isAnnounced(role)
                        ? Event.ON_START
                        : Event.ON_ROLE_CHANGE,
                role);
    }

    /// Begins a start or restart, which is announced when the server [is ready][#ready].
    public synchronized void starting(boolean restart) {
        deferred = restart ? Event.ON_RESTART : Event.ON_START;
    }

    /// Announces a pending start or restart, once the server accepts connections.
    ///
    /// @return whether one was pending
    public synchronized boolean ready(MemberRole role) {
        Event event = deferred;
        deferred = null;
        if (event == Event.ON_START) {
            started(role);
        } else if (event != null) {
            runCallback(event, role);
        }
        return event != null;
    }

    public synchronized void assumed(MemberRole role) {
        if (announcedRole == null || !isAnnounced(role)) {
            started(role);
        }
    }

    /// A reload that is part of a role change is not announced.
    public synchronized void reloaded(MemberRole role) {
        if (isAnnounced(role)) {
            scripts.accept(Event.ON_RELOAD, role);
        }
    }

    /// Runs `on_stop`, unless that was done ahead of the stop.
    public synchronized void stopped(MemberRole role) {
        if (!stopAnnounced) {
            stopAnnounced = true;
            changed();
            scripts.accept(Event.ON_STOP, role);
        }
    }

    /// Notes that a standby leader that the engine has stopped has lost its role.
    public synchronized void steppedDown() {
        if (announcedRole == MemberRole.STANDBY_LEADER && stopAnnounced) {
            announcedRole = MemberRole.DEMOTED;
        }
    }

    /// Notes that the data is gone, so that the next start is announced as that of a new server,
    /// and not as a role change.
    public synchronized void dataRemoved() {
        if (announcedRole != null && !isAnnouncedAsLeader()) {
            announcedRole = MemberRole.UNINITIALIZED;
        }
    }

    // Comparison with the server's actual state.

    /// Returns the receiver for the result of a probe that begins now.
    public synchronized Consumer<LocalPostgres> probeBegins() {
        long before = changes;
        return seen -> {
            synchronized (this) {
                probed = changes == before && !taskRuns ? seen : null;
            }
        };
    }

    /// Runs a callback if the role that was last announced is no longer true; see
    /// [io.tamada.ha.port.PostgresControl#announceRole].
    ///
    /// @param assumed the role that the agent has given the server
    public synchronized void announce(boolean leads, Server server, MemberRole assumed) {
        MemberRole before = announcedRole;
        if (before == null) {
            return;
        }
        if (!leads && isAnnouncedAsLeader()) {
            announceLeaseLoss(before, server);
            return;
        }
        MemberRole real =
                switch (probed) {
                    case LocalPostgres.Primary _ when leads -> MemberRole.PRIMARY;
                    // The engine is about to make a standby with the lease a primary or a standby
                    // leader.
                    case LocalPostgres.Standby _ when !leads -> MemberRole.REPLICA;
                    case LocalPostgres.Standby _ when assumed == MemberRole.STANDBY_LEADER ->
                            assumed;
                    case null, default -> null;
                };
        if (real != null && server == Server.UP && (stopAnnounced || !isAnnounced(real))) {
            started(real);
        }
    }

    /// Announces the loss of the leader lease. A running primary gets `on_stop`, because it is
    /// being stopped or is about to be fenced.
    private void announceLeaseLoss(MemberRole role, Server server) {
        if (server == Server.LEAVING || (role.isPrimary() && server == Server.UP)) {
            stopped(role);
        } else {
            runCallback(
                    Event.ON_ROLE_CHANGE,
                    server == Server.UP ? MemberRole.REPLICA : MemberRole.DEMOTED);
        }
    }

    private boolean isAnnouncedAsLeader() {
        return !stopAnnounced
                && (isAnnounced(MemberRole.PRIMARY) || announcedRole == MemberRole.STANDBY_LEADER);
    }

    private boolean isAnnounced(MemberRole role) {
        return announcedRole == role
                || (announcedRole != null && announcedRole.isPrimary() && role.isPrimary());
    }

    private void runCallback(Event event, MemberRole role) {
        announcedRole = role;
        stopAnnounced = false;
        changed();
        scripts.accept(event, role);
    }

    private void changed() {
        changes++;
        probed = null;
    }
}
