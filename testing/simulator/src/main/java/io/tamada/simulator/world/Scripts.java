package io.tamada.simulator.world;

import io.tamada.ha.model.MemberRole;
import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.port.TaskResult;
import io.tamada.pg.hooks.Callbacks;
import io.tamada.pg.hooks.RoleCallbacks;
import io.tamada.simulator.world.PostgresServer.Phase;

/// The user's callbacks of one agent, behind the production [RoleCallbacks]. They hold a virtual IP
/// address by the rule of the manual's example.
final class Scripts {
    final RoleCallbacks callbacks = new RoleCallbacks(this::called);
    private final Machine machine;
    private MemberRole role = MemberRole.UNINITIALIZED;

    Scripts(Machine machine) {
        this.machine = machine;
    }

    private void called(Callbacks.Event event, MemberRole told) {
        AgentProcess agent = machine.agent();
        if (agent != null) {
            agent.followers()
                    .told(
                            RoleFollowers.CALLBACKS,
                            event != Callbacks.Event.ON_STOP && told.isPrimary());
        }
    }

    /// Takes over a server that runs already.
    void join() {
        Phase phase = machine.postgres().phase();
        if (!callbacks.hasAnnouncedRole()
                && (phase == Phase.PRIMARY || phase == Phase.STANDBY)
                && machine.postgres().data().partial == null) {
            assume(phase == Phase.PRIMARY ? MemberRole.PRIMARY : MemberRole.REPLICA);
        }
    }

    void assume(MemberRole next) {
        role = next;
        callbacks.assumed(next);
    }

    void ready() {
        boolean _ = callbacks.ready(role);
    }

    void stopped() {
        callbacks.stopped(role);
    }

    void announce(boolean leads, boolean stopAsked) {
        boolean down = machine.postgres().phase() == Phase.DOWN;
        callbacks.announce(
                leads,
                stopAsked
                        ? RoleCallbacks.Server.LEAVING
                        : down ? RoleCallbacks.Server.DOWN : RoleCallbacks.Server.UP,
                role);
    }

    void ended(PostgresTask task, TaskResult result) {
        if (result.succeeded() || result instanceof TaskResult.StillStarting) {
            switch (task) {
                case PostgresTask.StartPrimary _, PostgresTask.FinishBootstrap _ ->
                        starting(MemberRole.PRIMARY);
                case PostgresTask.StartStandby start ->
                        starting(start.leading() ? MemberRole.STANDBY_LEADER : MemberRole.REPLICA);
                case PostgresTask.Restart _ -> callbacks.starting(true);
                case PostgresTask.Promote _ -> assume(MemberRole.PRIMARY);
                case PostgresTask.Stop _, PostgresTask.Rewind _, PostgresTask.Reinitialize _ ->
                        stopped();
                default -> {}
            }
        }
        if (result.succeeded()) {
            ready();
        }
        callbacks.taskEnds();
    }

    private void starting(MemberRole next) {
        role = next;
        callbacks.starting(false);
    }
}
