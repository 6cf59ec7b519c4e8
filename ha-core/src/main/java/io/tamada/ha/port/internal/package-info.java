/// Help for Tamada's own implementations of the ports.
@NullMarked
package io.tamada.ha.port.internal;

import org.jspecify.annotations.NullMarked;
