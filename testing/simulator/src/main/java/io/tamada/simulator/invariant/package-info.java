/// The invariants, each a class that observes the simulated world.
@NullMarked
package io.tamada.simulator.invariant;

import org.jspecify.annotations.NullMarked;
