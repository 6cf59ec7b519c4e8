/// Observes the server: its state, its progress and its connections.
@NullMarked
package io.tamada.pg.health;

import org.jspecify.annotations.NullMarked;
