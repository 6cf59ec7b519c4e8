/// The member's parsed PostgreSQL settings.
@NullMarked
package io.tamada.pg.settings;

import org.jspecify.annotations.NullMarked;
