/// The member's PostgreSQL settings as values.
@NullMarked
package io.tamada.pg.settings;

import org.jspecify.annotations.NullMarked;
