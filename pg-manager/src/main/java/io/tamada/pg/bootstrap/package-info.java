/// Creates a data directory: initdb, custom methods and clones.
@NullMarked
package io.tamada.pg.bootstrap;

import org.jspecify.annotations.NullMarked;
