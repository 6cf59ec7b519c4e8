package io.tamada.ha.runtime;

import io.tamada.ha.model.ControlData;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.MemberRole;
import io.tamada.ha.model.PostgresState;
import io.tamada.ha.policy.TaskView;
import io.tamada.ha.port.PostgresTask;
import org.jspecify.annotations.Nullable;

/// Derives the published state and role of a member from an observation.
final class MemberStates {

    private MemberStates() {}

    static PostgresState state(
            LocalPostgres postgres,
            TaskView task,
            @Nullable PostgresState reported,
            boolean paused) {
        if (reported != null) {
            return reported;
        }
        PostgresTask running = task instanceof TaskView.Running(PostgresTask t, _, _) ? t : null;
        if (running instanceof PostgresTask.Clone || running instanceof PostgresTask.Reinitialize) {
            return PostgresState.CREATING_REPLICA;
        }
        if (running instanceof PostgresTask.Restart) {
            return PostgresState.RESTARTING;
        }
        if (running instanceof PostgresTask.Stop) {
            return PostgresState.STOPPING;
        }
        return switch (postgres) {
            case LocalPostgres.NoData _ ->
                    running instanceof PostgresTask.Initialize
                            ? PostgresState.INITIALIZING
                            : PostgresState.STOPPED;
            case LocalPostgres.Stopped _ when paused -> PostgresState.STOPPED;
            case LocalPostgres.Stopped s when s.crashed() -> PostgresState.CRASHED;
            case LocalPostgres.Stopped s ->
                    s.lastFailure() != null ? PostgresState.START_FAILED : PostgresState.STOPPED;
            case LocalPostgres.Starting _ -> PostgresState.STARTING;
            case LocalPostgres.Stopping _ -> PostgresState.STOPPING;
            case LocalPostgres.Standby _, LocalPostgres.Primary _, LocalPostgres.Unresponsive _ ->
                    PostgresState.RUNNING;
        };
    }

    static MemberRole role(LocalPostgres postgres, boolean leads, boolean standbyCluster) {
        return switch (postgres) {
            case LocalPostgres.Primary _ -> MemberRole.PRIMARY;
            case LocalPostgres.Standby _ ->
                    leads && standbyCluster ? MemberRole.STANDBY_LEADER : MemberRole.REPLICA;
            case LocalPostgres.NoData _ -> MemberRole.UNINITIALIZED;
            case LocalPostgres.Stopped s -> stopped(s.control(), s.standbySignal(), leads);
            case LocalPostgres.Starting _, LocalPostgres.Stopping _, LocalPostgres.Unresponsive _ ->
                    postgres.mayAcceptWrites() ? MemberRole.PRIMARY : MemberRole.REPLICA;
        };
    }

    private static MemberRole stopped(
            @Nullable ControlData control, boolean standbySignal, boolean leads) {
        if (standbySignal || (control == null ? !leads : !control.state().wasPrimary())) {
            return MemberRole.REPLICA;
        }
        return leads ? MemberRole.PRIMARY : MemberRole.DEMOTED;
    }
}
