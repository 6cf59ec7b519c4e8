/// Support for Tamada's own implementations of the interfaces in `io.tamada.ha.port`.
@NullMarked
package io.tamada.ha.port.internal;

import org.jspecify.annotations.NullMarked;
