/// Procedures in which each of the agent's operations on its host is slow or fails in turn.
@NullMarked
package io.tamada.dist.cluster.hostfault;

import org.jspecify.annotations.NullMarked;
