/// Settings, and PostgreSQL's configuration files.
@NullMarked
package io.tamada.pg.config;

import org.jspecify.annotations.NullMarked;
