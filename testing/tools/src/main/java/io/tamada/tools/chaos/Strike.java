package io.tamada.tools.chaos;

import io.tamada.tools.Signals;
import io.tamada.tools.chaos.cluster.Machine;
import java.io.IOException;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.NullMarked;

/// One fault at work.
///
/// @param other a second host, for a fault that involves two
/// @param random for its further choices
@NullMarked
public record Strike(Round round, Plan.Aim aim, Machine victim, Machine other, Random random) {

    public Arena arena() {
        return round.arena();
    }

    /// Returns when the fault is to end.
    public void hold() throws InterruptedException {
        round.hold(aim);
    }

    /// Keeps these down for the time of the fault.
    public void hold(List<Machine.Hold> holds) throws IOException, InterruptedException {
        hold();
        for (Machine.Hold each : holds) {
            each.close();
        }
    }

    public void freeze(List<ProcessHandle> processes) throws IOException, InterruptedException {
        Signals.send("STOP", processes);
        hold();
        Signals.send("CONT", processes);
    }
}
