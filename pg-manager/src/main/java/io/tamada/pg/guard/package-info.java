/// Fencing that works without the agent: the lease guard stops PostgreSQL, and `/dev/watchdog`
/// resets the host.
@NullMarked
package io.tamada.pg.guard;

import org.jspecify.annotations.NullMarked;
