/// The local server: its processes and what the agent remembers of it.
@NullMarked
package io.tamada.pg.server;

import org.jspecify.annotations.NullMarked;
