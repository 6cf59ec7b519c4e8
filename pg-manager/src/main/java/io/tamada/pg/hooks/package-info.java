/// The user's callback commands.
@NullMarked
package io.tamada.pg.hooks;

import org.jspecify.annotations.NullMarked;
