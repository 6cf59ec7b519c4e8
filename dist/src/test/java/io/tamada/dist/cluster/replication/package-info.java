/// Replication slots and standby clusters.
@NullMarked
package io.tamada.dist.cluster.replication;

import org.jspecify.annotations.NullMarked;
