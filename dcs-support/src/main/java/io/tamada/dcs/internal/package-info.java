/// Code that only the included backends and Tamada's other modules share.
@NullMarked
package io.tamada.dcs.internal;

import org.jspecify.annotations.NullMarked;
