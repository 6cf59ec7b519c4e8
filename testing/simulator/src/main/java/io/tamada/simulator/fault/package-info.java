/// Faults and operator actions, as values drawn from a seed.
@NullMarked
package io.tamada.simulator.fault;

import org.jspecify.annotations.NullMarked;
