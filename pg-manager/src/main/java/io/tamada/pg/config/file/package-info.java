/// The server's configuration files.
@NullMarked
package io.tamada.pg.config.file;

import org.jspecify.annotations.NullMarked;
