@NullMarked
package io.tamada.pg.server;

import org.jspecify.annotations.NullMarked;
