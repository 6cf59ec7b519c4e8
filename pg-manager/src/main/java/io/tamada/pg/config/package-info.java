/// Tries, installs and reloads PostgreSQL's configuration.
@NullMarked
package io.tamada.pg.config;

import org.jspecify.annotations.NullMarked;
