/// Elections, promotions and fencing.
@NullMarked
package io.tamada.dist.cluster.failover;

import org.jspecify.annotations.NullMarked;
