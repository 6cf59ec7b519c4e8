/// Microbenchmarks. Each measures one frequent operation of an in-memory member that leads a
/// three-member cluster.
@NullMarked
package io.tamada.benchmarks;

import org.jspecify.annotations.NullMarked;
