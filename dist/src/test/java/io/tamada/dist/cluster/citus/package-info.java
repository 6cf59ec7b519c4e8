/// Citus coordinators and workers.
@NullMarked
package io.tamada.dist.cluster.citus;

import org.jspecify.annotations.NullMarked;
