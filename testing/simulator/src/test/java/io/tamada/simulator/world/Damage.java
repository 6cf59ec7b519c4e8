package io.tamada.simulator.world;

/// Puts data into a state that faults reach only rarely.
public final class Damage {

    private Damage() {}

    public static void halfRewind(DataDirectory data) {
        data.partial = DataDirectory.Partial.REWIND;
    }
}
