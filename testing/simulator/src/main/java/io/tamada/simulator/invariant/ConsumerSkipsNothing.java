package io.tamada.simulator.invariant;

import io.tamada.simulator.world.PostgresServer;

/// The consumer of a permanent logical slot gets an error rather than miss a change: no slot from
/// which it resumes is ahead of it.
///
/// This does not cover a consumer that has read WAL which the promoted standby lacks.
public final class ConsumerSkipsNothing extends Watching {

    public ConsumerSkipsNothing(Judgement judgement) {
        super(judgement);
    }

    @Override
    public void decoding(PostgresServer server, long requested, long confirmed) {
        if (confirmed > requested) {
            violated(
                    "%s skips the changes from %d to %d without an error"
                            .formatted(server.machine().name(), requested, confirmed));
        }
    }
}
