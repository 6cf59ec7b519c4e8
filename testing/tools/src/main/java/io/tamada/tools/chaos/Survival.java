package io.tamada.tools.chaos;

import io.tamada.ctl.chaos.ChaosWriter;
import io.tamada.harness.Timings;
import io.tamada.tools.StepFailed;
import io.tamada.tools.chaos.cluster.Machine;
import io.tamada.tools.chaos.operations.ChangeAndUndo;
import io.tamada.tools.chaos.operations.Idle;
import io.tamada.tools.chaos.operations.Incident;
import io.tamada.tools.chaos.operations.Reinit;
import io.tamada.tools.chaos.operations.RollingRestart;
import io.tamada.tools.chaos.operations.Switchover;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/// The rounds of `--survival`: one host is lost for good during an everyday event, and the others
/// must take writes again by themselves.
@NullMarked
final class Survival {

    static final List<Operation> EVENTS =
            List.of(
                    new Idle(),
                    new Switchover(),
                    new RollingRestart(),
                    new Reinit(),
                    new ChangeAndUndo(),
                    Incident.SERVER_CRASH,
                    Incident.AGENT_RESTART,
                    Incident.AGENT_CRASH,
                    Incident.DCS_OUTAGE,
                    Incident.BULK_LOAD);

    static final Fault LOSS =
            Fault.of("host lost, no operator", Survival::lose, Fault.Means.DIVISION);

    /// The loss of a standby may interrupt writes only when its key expires.
    private static final Duration KEYS_EXPIRED = Duration.ofSeconds(Timings.FAST.ttl() + 3L);

    /// Allows for a rewind or a clone, which strict mode waits for.
    private static final Duration RESUMED_MAX = Duration.ofSeconds(60);

    private Survival() {}

    private static void lose(Strike strike) throws IOException, InterruptedException {
        Machine victim = strike.victim();
        Network network = strike.arena().lab().network();
        boolean led = victim.equals(strike.arena().lastPrimary());
        network.unplug(victim.index(), true);
        long lost = System.nanoTime();
        Machine.Hold gone = victim.kill();
        Round round = strike.round();
        round.afterwards(() -> {
            Thread.sleep(KEYS_EXPIRED.minus(Wait.since(lost)));
            Duration gap = awaitWrites(round, lost);
            round.say("%s is replaced; the write gap was %d ms".formatted(victim, gap.toMillis()));
            round.chronicle().loss(led, gap);
            victim.format();
            network.unplug(victim.index(), false);
            gone.close();
        });
    }

    /// Only a service manager acts meanwhile.
    ///
    /// @return the longest time without a commit since the loss
    private static Duration awaitWrites(Round round, long lostNanos) {
        Arena arena = round.arena();
        long now = System.nanoTime();
        boolean resumed =
                Wait.until(
                        RESUMED_MAX,
                        () -> {
                            for (Machine machine : arena.machines()) {
                                machine.start();
                            }
                            return arena.clients().anyWroteSince(now);
                        });
        if (!resumed) {
            throw new StepFailed(
                    "the survivors take no writes %d s after the loss"
                            .formatted(Wait.since(lostNanos).toSeconds()));
        }
        long longest = 0;
        long previous = lostNanos;
        for (long done :
                Stream.concat(
                                arena.clients().direct().stream(),
                                arena.clients().applications().stream())
                        .flatMap(writer -> writer.rows().stream())
                        .mapToLong(ChaosWriter.Row::doneNanos)
                        .filter(nanos -> nanos > lostNanos)
                        .sorted()
                        .toArray()) {
            longest = Math.max(longest, done - previous);
            previous = done;
        }
        return Duration.ofNanos(longest);
    }
}
