/// Terminal input and output.
@NullMarked
package io.tamada.ctl.terminal;

import org.jspecify.annotations.NullMarked;
