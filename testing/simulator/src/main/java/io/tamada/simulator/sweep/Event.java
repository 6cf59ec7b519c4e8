package io.tamada.simulator.sweep;

import io.tamada.simulator.fault.Fault;
import java.time.Duration;

/// Something that happens to a healthy cluster every day. The standby is a synchronous one, if the
/// mode has any.
enum Event {
    NOTHING,
    SWITCHOVER,
    PRIMARY_RESTARTS,
    STANDBY_RESTARTS,
    PRIMARY_CRASHES,
    STANDBY_CRASHES,
    PRIMARY_AGENT_RESTARTS,
    STANDBY_AGENT_RESTARTS,
    PRIMARY_AGENT_CRASHES,
    STANDBY_AGENT_CRASHES,
    DCS_OUTAGE,
    DCS_ELECTION,
    BULK_LOAD,
    MODE_CHANGES,
    NODE_COUNT_CHANGES,
    STANDBY_STALLS,
    CLONE,
    /// The host loses power with WAL that it has not sent, and returns after the failover.
    PRIMARY_REBOOTS;

    static final Duration ELECTION = Duration.ofMillis(1500);

    /// How long a supervisor and the JVM take to start an agent again.
    private static final Duration AGENT_START = Duration.ofSeconds(3);

    private static final Duration STALL = Duration.ofSeconds(6);
    private static final Duration BOOT = Duration.ofSeconds(5);
    private static final long UNSENT_BYTES = 500_000;

    /// A bulk load writes WAL at twice the speed of the links, in steps of this length.
    private static final Duration LOAD_STEP = Duration.ofMillis(400);

    private static final int LOAD_STEPS = 8;

    /// Starts the event.
    ///
    /// @return how long its faults last
    Duration begin(Stage stage) {
        String primary = stage.firstPrimary();
        String standby = stage.firstStandby();
        return switch (this) {
            case NOTHING -> Duration.ZERO;
            case SWITCHOVER -> stage.inject(new Fault.Switchover(standby), Duration.ZERO);
            case PRIMARY_RESTARTS ->
                    stage.disturb(primary, new Fault.Restart(primary), Duration.ZERO);
            case STANDBY_RESTARTS -> stage.stop(standby, new Fault.Restart(standby), Duration.ZERO);
            case PRIMARY_CRASHES ->
                    stage.disturb(primary, new Fault.CrashPostgres(primary), Duration.ZERO);
            case STANDBY_CRASHES ->
                    stage.disturb(standby, new Fault.CrashPostgres(standby), Duration.ZERO);
            case PRIMARY_AGENT_RESTARTS ->
                    stage.disturb(primary, new Fault.StopAgent(primary), AGENT_START);
            case STANDBY_AGENT_RESTARTS ->
                    stage.stop(standby, new Fault.StopAgent(standby), AGENT_START);
            case PRIMARY_AGENT_CRASHES ->
                    stage.disturb(primary, new Fault.KillAgent(primary), AGENT_START);
            case STANDBY_AGENT_CRASHES ->
                    stage.disturb(standby, new Fault.KillAgent(standby), AGENT_START);
            case DCS_OUTAGE ->
                    stage.inject(new Fault.SilentStore(), stage.ttl().multipliedBy(3).dividedBy(2));
            case DCS_ELECTION -> {
                stage.world().store().elect(ELECTION.toNanos());
                yield ELECTION;
            }
            case BULK_LOAD -> load(stage, primary);
            case MODE_CHANGES ->
                    stage.configure(
                            "synchronous_mode",
                            stage.cluster().mode().isQuorum()
                                            || stage.cluster().mode() == Mode.ASYNCHRONOUS
                                    ? "on"
                                    : "quorum");
            case NODE_COUNT_CHANGES ->
                    stage.configure("synchronous_node_count", stage.cluster().nodeCount() + 1);
            case STANDBY_STALLS -> stage.disturb(standby, new Fault.StallWal(standby), STALL);
            case CLONE -> stage.stop(standby, new Fault.Reinitialize(standby), Duration.ZERO);
            case PRIMARY_REBOOTS -> {
                stage.host(primary).postgres().writeUncommitted(UNSENT_BYTES);
                yield stage.disturb(primary, new Fault.PowerOff(primary), stage.ttl().plus(BOOT));
            }
        };
    }

    private static Duration load(Stage stage, String primary) {
        long bytes = 2 * LOAD_STEP.toNanos() / Stage.STREAMING.nanosPerByte();
        for (int step = 0; step < LOAD_STEPS; step++) {
            stage.world()
                    .scheduler()
                    .in(
                            step * LOAD_STEP.toNanos(),
                            () -> stage.host(primary).postgres().writeUncommitted(bytes));
        }
        return LOAD_STEP.multipliedBy(2L * LOAD_STEPS);
    }
}
