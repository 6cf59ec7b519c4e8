/// Asks the server from which this member copies about its role and identity.
@NullMarked
package io.tamada.pg.source;

import org.jspecify.annotations.NullMarked;
