/// An operator's commands and mistakes, and monitoring.
@NullMarked
package io.tamada.dist.cluster.operations;

import org.jspecify.annotations.NullMarked;
