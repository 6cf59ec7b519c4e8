/// Major upgrades of PostgreSQL.
@NullMarked
package io.tamada.dist.cluster.upgrade;

import org.jspecify.annotations.NullMarked;
