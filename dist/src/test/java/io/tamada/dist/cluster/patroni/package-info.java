/// Comparisons with Patroni, and clusters that have members of both.
@NullMarked
package io.tamada.dist.cluster.patroni;

import org.jspecify.annotations.NullMarked;
