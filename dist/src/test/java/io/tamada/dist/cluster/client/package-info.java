/// How applications reach the primary: the JDBC driver, PgBouncer and virtual IP addresses.
@NullMarked
package io.tamada.dist.cluster.client;

import org.jspecify.annotations.NullMarked;
