/// A PostgreSQL cluster with automatic failover for application tests. See [PostgresCluster].
@NullMarked
package io.tamada.testkit.cluster;

import org.jspecify.annotations.NullMarked;
