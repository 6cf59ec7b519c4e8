package io.tamada.simulator.fault;

import io.tamada.simulator.world.Machine;

/// Starts, stops and kills agents, as systemd does.
public interface Supervisor {

    /// Starts the agent unless it is running or the host is powered off.
    void start(Machine machine);

    /// Requests a clean shutdown of the agent and does not restart it.
    void stop(Machine machine);

    /// Kills the agent at once.
    void kill(Machine machine);
}
