/// Starts, stops and promotes the server, and holds its state.
@NullMarked
package io.tamada.pg.server;

import org.jspecify.annotations.NullMarked;
