/// Tables and texts.
@NullMarked
package io.tamada.ctl.output;

import org.jspecify.annotations.NullMarked;
