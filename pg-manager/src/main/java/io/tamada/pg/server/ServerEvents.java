package io.tamada.pg.server;

import io.tamada.ha.model.MemberRole;
import io.tamada.pg.hooks.RoleCallbacks;
import io.tamada.pg.os.OsProcess;

/// Records what the agent does to the server, and tells the callbacks and the engine.
public final class ServerEvents {

    private final ServerRun run;
    private final ServerRole role;
    private final RoleCallbacks callbacks;
    private final Changes changes;

    public ServerEvents(ServerRun run, ServerRole role, RoleCallbacks callbacks, Changes changes) {
        this.run = run;
        this.role = role;
        this.callbacks = callbacks;
        this.changes = changes;
    }

    /// The server is about to be stopped, so its exit is no crash.
    ///
    /// @return the role that it has had
    public MemberRole stops(OsProcess postmaster) {
        run.stops(postmaster);
        return role.current();
    }

    /// @param onStop whether to run that callback
    public void stopped(MemberRole had, boolean onStop) {
        role.stopped();
        if (onStop) {
            callbacks.stopped(had);
        }
        changes.notifyListeners();
    }
}
