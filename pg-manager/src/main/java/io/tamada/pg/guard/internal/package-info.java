/// The host's watchdog device, and the file in which the agent publishes its deadlines.
@NullMarked
package io.tamada.pg.guard.internal;

import org.jspecify.annotations.NullMarked;
