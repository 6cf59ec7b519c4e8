/// The sweep: loses each host for good at every step of each everyday event (invariant 19).
@NullMarked
package io.tamada.simulator.sweep;

import org.jspecify.annotations.NullMarked;
