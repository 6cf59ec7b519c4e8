/// Clusters of real agent processes and PostgreSQL servers on one machine. Start with
/// [io.tamada.harness.ClusterBuilder].
///
/// The demo uses this package too, so it must run without JUnit and AssertJ on the class path.
@NullMarked
package io.tamada.harness;

import org.jspecify.annotations.NullMarked;
