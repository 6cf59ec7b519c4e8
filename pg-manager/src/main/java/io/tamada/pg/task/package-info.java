/// Starts, stops and promotes the server.
@NullMarked
package io.tamada.pg.task;

import org.jspecify.annotations.NullMarked;
