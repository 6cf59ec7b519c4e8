package io.tamada.tools.chaos.faults;

import io.tamada.tools.chaos.Fault;
import io.tamada.tools.chaos.Network;
import io.tamada.tools.chaos.Strike;
import io.tamada.tools.chaos.cluster.Lab;
import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/// Packets are lost between hosts. Clients still reach all of them.
@NullMarked
public final class NetworkFaults {

    private static final int STORE = Lab.SIZE;

    private record Path(int from, int to) {}

    public static final List<Fault> ALL =
            List.of(
                    Fault.of(
                            "what it sends to another is lost",
                            s -> cut(s, Stream.of(new Path(s.victim().index(), s.other().index()))),
                            Fault.Means.DIVISION),
                    Fault.of(
                            "cut off from another",
                            s -> cut(s, both(s, s.other().index())),
                            Fault.Means.DIVISION),
                    Fault.of(
                            "cut off from all others but not from clients",
                            s ->
                                    cut(
                                            s,
                                            IntStream.rangeClosed(0, STORE)
                                                    .filter(i -> i != s.victim().index())
                                                    .boxed()
                                                    .flatMap(i -> both(s, i))),
                            Fault.Means.DIVISION),
                    ofStore("cut off from the store", s -> cut(s, both(s, STORE))),
                    ofStore(
                            "what it sends to the store is lost",
                            s -> cut(s, Stream.of(new Path(s.victim().index(), STORE)))),
                    ofStore(
                            "what the store sends it is lost",
                            s -> cut(s, Stream.of(new Path(STORE, s.victim().index())))));

    private NetworkFaults() {}

    private static Fault ofStore(String name, Fault.Effect effect) {
        return Fault.of(name, effect, Fault.Means.SERVER, Fault.Means.DIVISION);
    }

    private static Stream<Path> both(Strike strike, int other) {
        return Stream.of(
                new Path(strike.victim().index(), other), new Path(other, strike.victim().index()));
    }

    private static void cut(Strike strike, Stream<Path> which)
            throws IOException, InterruptedException {
        Network network = strike.arena().lab().network();
        List<Path> paths = which.toList();
        for (Path path : paths) {
            network.cut(path.from(), path.to());
        }
        strike.hold();
        for (Path path : paths) {
            try {
                network.heal(path.from(), path.to());
            } catch (IOException e) {
                // An overlapping fault on the same link has ended and already restored it.
            }
        }
    }
}
