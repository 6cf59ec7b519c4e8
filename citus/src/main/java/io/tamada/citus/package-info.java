/// Citus support for cluster members. The entry point is [Citus].
@NullMarked
package io.tamada.citus;

import org.jspecify.annotations.NullMarked;
