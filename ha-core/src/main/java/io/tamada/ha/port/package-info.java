/// The interfaces through which the engine uses PostgreSQL, peers, the watchdog and threads.
@NullMarked
package io.tamada.ha.port;

import org.jspecify.annotations.NullMarked;
