/// How the engine keeps its leader lease.
@NullMarked
package io.tamada.ha.dcs.internal;

import org.jspecify.annotations.NullMarked;
