/// Input and output of the terminal.
@NullMarked
package io.tamada.ctl.terminal;

import org.jspecify.annotations.NullMarked;
