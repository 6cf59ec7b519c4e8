/// Pauses PgBouncer for planned changes of the primary, and points it at the current one.
@NullMarked
package io.tamada.node.pooler;

import org.jspecify.annotations.NullMarked;
