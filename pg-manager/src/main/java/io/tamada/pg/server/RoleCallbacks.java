package io.tamada.pg.server;

import io.tamada.ha.model.MemberRole;
import io.tamada.pg.settings.ServerSettings;

/// Passes the engine's announcements of the role on to the callbacks, unless an event of the server
/// has already done so.
public final class RoleCallbacks {
    private final Callbacks callbacks;
    private final ServerRuntimeState memory;

    public RoleCallbacks(Callbacks callbacks, ServerRuntimeState memory) {
        this.callbacks = callbacks;
        this.memory = memory;
    }

    /// See [io.tamada.ha.port.PostgresControl#announceRole].
    public void announce(ServerSettings settings, boolean leads) {
        synchronized (callbacks) {
            MemberRole told = callbacks.leading();
            if (!leads && told != null) {
                lost(settings, told);
            }
            // A standby leader can regain its lease without any event of its server.
            if (leads
                    && memory.callbacks.role() == MemberRole.REPLICA
                    && memory.role.current() == MemberRole.STANDBY_LEADER
                    && memory.run.isUp()) {
                change(settings, MemberRole.STANDBY_LEADER);
            }
        }
    }

    /// A primary that runs is being stopped, or is about to be fenced.
    private void lost(ServerSettings settings, MemberRole told) {
        if (memory.run.isLeaving() || (told.isPrimary() && memory.run.isUp())) {
            callbacks.stopsSoon(settings, told);
        } else {
            change(settings, memory.run.isUp() ? MemberRole.REPLICA : MemberRole.DEMOTED);
        }
    }

    private void change(ServerSettings settings, MemberRole role) {
        memory.callbacks.reported(role);
        callbacks.call(settings, Callbacks.Event.ON_ROLE_CHANGE, role);
    }
}
