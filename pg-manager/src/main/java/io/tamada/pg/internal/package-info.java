/// Values that all packages of the PostgreSQL manager share.
@NullMarked
package io.tamada.pg.internal;

import org.jspecify.annotations.NullMarked;
