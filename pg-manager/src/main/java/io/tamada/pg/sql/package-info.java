/// Connections and logins.
@NullMarked
package io.tamada.pg.sql;

import org.jspecify.annotations.NullMarked;
