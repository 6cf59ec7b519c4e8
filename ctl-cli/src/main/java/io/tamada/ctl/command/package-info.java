/// One class for each command, and the prompts that they share.
@NullMarked
package io.tamada.ctl.command;

import org.jspecify.annotations.NullMarked;
