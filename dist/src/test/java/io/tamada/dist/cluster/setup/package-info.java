/// New clusters from the samples, the generators and existing servers.
@NullMarked
package io.tamada.dist.cluster.setup;

import org.jspecify.annotations.NullMarked;
