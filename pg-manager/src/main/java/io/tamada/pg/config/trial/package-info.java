/// Tries a configuration before it is installed.
@NullMarked
package io.tamada.pg.config.trial;

import org.jspecify.annotations.NullMarked;
