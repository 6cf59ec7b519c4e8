/// The parts of the verdict that Tamada's other modules use.
@NullMarked
package io.tamada.dcs.health.internal;

import org.jspecify.annotations.NullMarked;
