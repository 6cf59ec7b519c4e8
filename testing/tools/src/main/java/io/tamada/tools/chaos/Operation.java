package io.tamada.tools.chaos;

import io.tamada.ha.policy.Rule;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/// Something that an operator does. To add one, implement this and list it in [Catalog].
@NullMarked
public interface Operation {

    String name();

    /// The decisions of the agents that faults are aimed at, besides its beginning and its end.
    List<Rule> steps();

    /// What comes before any fault.
    default void prepare(Round round) throws Exception {}

    /// Runs the commands. For each that succeeds, it tells [Round#expect] the effect.
    void run(Round round) throws Exception;

    /// Whether the faults begin before it and last until it ends.
    default boolean needsSteadyFaults() {
        return false;
    }
}
