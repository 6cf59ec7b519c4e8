/// The components of the local server.
@NullMarked
package io.tamada.pg.instance;

import org.jspecify.annotations.NullMarked;
