/// Evaluates `pg_hba.conf` without a server.
@NullMarked
package io.tamada.pg.hba;

import org.jspecify.annotations.NullMarked;
