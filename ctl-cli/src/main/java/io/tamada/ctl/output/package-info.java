/// Output formatting.
@NullMarked
package io.tamada.ctl.output;

import org.jspecify.annotations.NullMarked;
