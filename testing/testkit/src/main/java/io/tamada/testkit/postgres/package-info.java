/// The contract that the PostgreSQL manager and the simulator's model both pass. Internal.
@NullMarked
package io.tamada.testkit.postgres;

import org.jspecify.annotations.NullMarked;
