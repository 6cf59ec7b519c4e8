/// Replication slots, the upstream, and synchronous standbys.
@NullMarked
package io.tamada.pg.replication;

import org.jspecify.annotations.NullMarked;
