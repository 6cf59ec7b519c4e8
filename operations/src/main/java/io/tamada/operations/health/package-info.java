/// The checks from which the verdict in `io.tamada.dcs.health` is made.
@NullMarked
package io.tamada.operations.health;

import org.jspecify.annotations.NullMarked;
