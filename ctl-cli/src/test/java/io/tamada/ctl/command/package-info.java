@NullMarked
package io.tamada.ctl.command;

import org.jspecify.annotations.NullMarked;
