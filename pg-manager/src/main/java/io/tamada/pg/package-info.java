/// Management of the local PostgreSQL server. [PostgresManager] executes the HA engine's commands,
/// and [PostgresSettings] configures it.
@NullMarked
package io.tamada.pg;

import org.jspecify.annotations.NullMarked;
