/// Clusters that an earlier release of Tamada created.
@NullMarked
package io.tamada.dist.cluster.release;

import org.jspecify.annotations.NullMarked;
